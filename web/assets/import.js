// Imports: a picked file is previewed at once, and a seating plan or a list of sales is added in steps, whose page sends the form for the next one.

/** @type {HTMLInputElement | null} */
const pickedFile = document.querySelector("input[data-sends]");
pickedFile?.addEventListener("change", () => pickedFile.form?.requestSubmit());

/** @type {HTMLFormElement | null} */
const nextStep = document.querySelector("form[data-continue]");
nextStep?.requestSubmit();
