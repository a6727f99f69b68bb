// Serves the storefront. Without HOLDFAST_URL, it also starts `holdfast dev` with sample shows.

import { spawn } from "node:child_process";
import { fileURLToPath } from "node:url";
import { context } from "esbuild";

const { HOLDFAST_URL, HOLDFAST_BIN = "holdfast", HOLDFAST_HTTP = "127.0.0.1:3000", PORT = "8080" } = process.env;
const { STRIPE_SCRIPT = "https://js.stripe.com/endive/stripe.js" } = process.env;

const bundler = await context({
  absWorkingDir: fileURLToPath(new URL(".", import.meta.url)),
  entryPoints: ["src/main.ts"],
  outdir: "public",
  bundle: true,
  write: false,
  define: { API: JSON.stringify(HOLDFAST_URL ?? `http://${HOLDFAST_HTTP}`), STRIPE_SCRIPT: JSON.stringify(STRIPE_SCRIPT) },
});
const { port } = await bundler.serve({ host: "127.0.0.1", port: Number(PORT), servedir: "public" });
const origin = `http://localhost:${port}`;
console.log(`The storefront is at ${origin}`);

if (!HOLDFAST_URL) {
  const flags = ["dev", "--sample-shows", "--http", HOLDFAST_HTTP, "--cors-origins", origin];
  const shop = spawn(HOLDFAST_BIN, flags, { stdio: "inherit" });
  shop.on("error", (error) => console.error(`${error.message}: put holdfast on the PATH, or name it in HOLDFAST_BIN.`));
  shop.on("close", (code) => process.exit(code === 0 ? 0 : 1));
  for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => shop.kill("SIGTERM"));
}
