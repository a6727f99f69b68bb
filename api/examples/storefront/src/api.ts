// The client of Holdfast's API. Its types are generated from the OpenAPI document.

import createClient from "openapi-fetch";
import type { components, paths } from "../generated/api";

declare const API: string;
export type Schemas = components["schemas"];
type Result<T> = { data?: T; error?: unknown; response: Response };
const ATTEMPTS_MAX = 6;

export const api = createClient<paths>({ baseUrl: API });
api.use({
  onRequest({ request }) {
    const token = localStorage.getItem("session");
    if (token) request.headers.set("Authorization", `Bearer ${token}`);
  },
});

export const sleep = (seconds: number) => new Promise((resolve) => setTimeout(resolve, seconds * 1000));
export const hasCode = (error: unknown, ...codes: string[]) => error instanceof Error && codes.includes(`${error.cause}`);

/**
 * Sends a request and returns the response's body, or throws an error whose `cause` is the problem's code.
 * All attempts get the same Idempotency-Key, so a request whose response was lost is carried out only once.
 */
export async function send<T>(request: (header: { "Idempotency-Key": string }) => Promise<Result<T>>): Promise<T> {
  const header = { "Idempotency-Key": crypto.randomUUID() };
  for (let attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
    const result = await request(header).catch(() => undefined);
    if (result?.response.ok) return result.data as T;
    if (result && result.response.status < 500 && result.response.status !== 429) {
      const problem = (result.error as Partial<Schemas["Problem"]> | undefined)?.errors?.[0];
      if (problem?.code === "not_signed_in") localStorage.removeItem("session");
      throw new Error(problem?.message ?? "The request was rejected.", { cause: problem?.code });
    }
    await sleep(Number(result?.response.headers.get("Retry-After")) || attempt);
  }
  throw new Error("The shop does not respond. Reload this page to see where you are.");
}

/** Starts a guest's session, unless this browser has one. It is stored, because 3-D Secure leaves the page. */
export async function ensureSession() {
  if (localStorage.getItem("session")) return;
  const guest = await send(() => api.POST("/api/users/guest", { body: { withToken: true } }));
  localStorage.setItem("session", guest.token ?? "");
}
