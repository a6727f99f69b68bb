// Imports: a picked file is previewed at once, and a seating plan is added in steps, whose page sends the form for the next one.

/** @type {HTMLInputElement | null} */
const importedFile = document.querySelector("input[data-sends]");
importedFile?.addEventListener("change", () => importedFile.form?.requestSubmit());

/** @type {HTMLFormElement | null} */
const nextStep = document.querySelector("form[data-continue]");
nextStep?.requestSubmit();
