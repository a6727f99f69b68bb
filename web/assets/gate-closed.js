// The page of a link that has ended. It drops the phone's list, and uploads the scans that a replaced link has left.

import { forget, openList, unsent } from "./gate-store.js";
import { connection, upload } from "./gate-sync.js";

/** The pause after an upload without a response, in milliseconds. */
const RETRY_MS = 3_000;

async function uploadAll() {
  await upload(() => {});
  if (unsent().length > 0 && !connection.isOnline) setTimeout(uploadAll, RETRY_MS);
}

openList().then(forget).catch(reportError).then(uploadAll);
