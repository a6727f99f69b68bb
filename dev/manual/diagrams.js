// Draws a page's Mermaid blocks. The library is large, so only pages with a diagram load it.
(() => {
  const blocks = document.querySelectorAll("code.language-mermaid");
  if (blocks.length === 0) return;

  // A diagram shrinks to this share of its width at most, and then scrolls, so that its text stays legible.
  const SCALE_MIN = 0.65;

  async function draw() {
    window.mermaid.initialize({ startOnLoad: false, theme: "neutral", look: "classic" });
    for (const [number, block] of blocks.entries()) {
      const figure = document.createElement("div");
      figure.className = "diagram";
      figure.innerHTML = (await window.mermaid.render(`diagram-${number}`, block.textContent)).svg;
      const picture = figure.querySelector("svg");
      picture.style.minWidth = `${picture.viewBox.baseVal.width * SCALE_MIN}px`;
      block.parentElement.replaceWith(figure);
    }
  }

  const library = document.createElement("script");
  library.src = new URL("mermaid/mermaid.tiny.js", document.currentScript.src).href;
  library.addEventListener("load", draw);
  document.head.append(library);
})();
