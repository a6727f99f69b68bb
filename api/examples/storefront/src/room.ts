// The waiting room: join it, wait for the turn, and exchange the token for a pass.

import { api, ensureSession, hasCode, type Schemas, send, sleep } from "./api";
import { h, render } from "./ui";

/** Returns once the buyer has a pass. The room's token is stored, so a reload keeps their place. */
export async function passRoom(show: Schemas["Show"]) {
  const path = { id: show.id };
  const key = `room ${show.id}`;
  await ensureSession();
  if ((await api.GET("/api/shows/{id}/room/pass", { params: { path } })).data) return;
  render(show.name, h("p", { role: "status" }, "You are in the waiting room. This page continues when it is your turn."));
  const stored = localStorage.getItem(key);
  const joined: Schemas["RoomToken"] = stored
    ? JSON.parse(stored)
    : await send((header) => api.POST("/api/shows/{id}/room/tokens", { params: { path, header } }));
  localStorage.setItem(key, JSON.stringify(joined));
  const query = { receipt: `${joined.subject}-${joined.issuedAtMs}` };
  const body = { token: joined.token };
  for (; ; await sleep(3)) {
    const turn = await send(() => api.GET("/api/shows/{id}/room/turn", { params: { path, query } }));
    if (turn.status === "waiting") continue;
    try {
      await send((header) => api.POST("/api/shows/{id}/room/passes", { params: { path, header }, body }));
      return localStorage.removeItem(key);
    } catch (error) {
      if (hasCode(error, "not_your_turn", "room_full")) continue;
      if (!hasCode(error, "turn_missed", "rank_used", "invalid_token", "foreign_token")) throw error;
      localStorage.removeItem(key);
      throw new Error("Your turn is over. Reload this page to join again.");
    }
  }
}
