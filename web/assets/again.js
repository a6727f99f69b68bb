// Sent in place of a script of another build. While a cluster is upgraded, the next request may reach a node that has the script, so
// this asks for it again, a few times, after growing pauses. Then it takes the script of the node that sent this one.

const OWN = "/assets/own.js";
const TRIES_MAX = 6;
const PAUSE_MS = 200;

const [address, tries = "0"] = import.meta.url.split("?");
const next = Number(tries) + 1;
setTimeout(() => import(next > TRIES_MAX ? OWN : `${address}?${next}`), PAUSE_MS * next * next * (0.5 + Math.random() / 2));
