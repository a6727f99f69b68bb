// A seating plan is added in steps. The page of each step sends the form for the next one.

/** @type {HTMLFormElement | null} */
const nextStep = document.querySelector("form[data-continue]");
nextStep?.requestSubmit();
