/** Imports traces and asks what-if questions through the command line, the library, and MCP. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { Client, InMemoryTransport } from "@modelcontextprotocol/client";
import { thorough } from "../../../lib/cases.fixture.ts";
import { importTraces, scenario, staticSvg, study } from "../../../lib/index.ts";
import { client, otlp, server } from "../../../lib/input/traces/traces.fixture.ts";
import { runCli } from "../cli.ts";
import { mcpServer } from "../mcp/server.ts";
import { recordingTerminal } from "./recording-terminal.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-import-"));
after(() => rmSync(folder, { recursive: true }));
const [traces, facts, model] = ["traces.jsonl", "facts.json", "model.json"].map((name) => join(folder, name));
const request = (at: number) =>
  server("web", at, 30, { "http.route": "/cart" }, client("web", at + 5, 20, {}, server("api", at + 5, 20)));
writeFileSync(traces, otlp([0, 100, 200].map(request)));
writeFileSync(facts, JSON.stringify({ web: { replicas: 1 }, api: { replicas: 1, workers: 1 } }));
const SHORT = { seed: 1, runs: 5, operations: 500, warmUp: 100 };

async function printed(...words: string[]): Promise<string> {
  const terminal = recordingTerminal();
  assert.equal(await runCli([...words, "--workers", "1"], terminal), 0, terminal.written.err);
  return terminal.written.out;
}

test("imported traces answer what-if questions, with the same numbers in the library", async () => {
  const report = await printed("import", "traces", traces, "--facts", facts, "--out", model);
  assert.match(report, /web → +api 1\n/);
  assert.match(report, /capacity 50\/s, limited by the worker pool of api/);
  assert.match(report, /too few traces.*GET \/cart has 3/);
  assert.match(report, /a rate of 10\/s, but they state no sampling ratio/);
  const simulate = (...words: string[]): Promise<string> =>
    printed("simulate", model, ...words, ...Object.entries(SHORT).map((pair) => pair.join("=")));
  const { endpoints, warnings } = JSON.parse(
    await simulate("rate=20/s", "api.replicas=2", "api.slowdown=2", "--json"),
  );
  assert.match(JSON.stringify(warnings), /web has no stated limit/);
  const changed = scenario(model, { rate: 20, "api.replicas": 2, "api.slowdown": 2, ...SHORT });
  const [row] = (await study(changed).run({ seed: 1, workers: 1, progress: false })).rows;
  assert.deepEqual(endpoints, { "GET /cart": { unit: "s", ...row.measures["latency(GET /cart)"] } });
  const mean = Number(row.measures["latency(GET /cart)"]?.mean);
  assert.ok(mean > 0.05 && mean < 0.06, `${mean}`);
  assert.match(await simulate("rate=60/s"), /^bottleneck: worker pool of api, overloaded with at least 120%/);
});

test("the model's capacity states that it assumes an autoscaler's maximum", async () => {
  const api = { cores: 1, replicas: 4, autoscaler: { max: 20, target: 0.5 }, steps: [{ work: "9 ms" }] };
  const scaled = join(folder, "scaled.json");
  writeFileSync(scaled, JSON.stringify({ clients: { rate: "100/s" }, api }));
  assert.match(
    await printed("simulate", scaled, "runs=5", "operations=200", "warmUp=50"),
    /the model assumes the autoscaler's maximum replicas: api 20\n/,
  );
});

thorough("without facts, the import writes a template and marks its guesses", async () => {
  const out = join(folder, "guess.json");
  assert.match(
    await printed("import", "traces", traces, "--out", out),
    /web\.replicas and api\.replicas are guesses/,
  );
  const template = JSON.parse(readFileSync(join(folder, "guess.facts.json"), "utf8"));
  assert.deepEqual(template.api, {
    replicas: 1,
    guessed: ["replicas"],
    workers: null,
    cores: null,
    sockets: null,
  });
  const busy = await importTraces(traces, { facts, rate: "40/s", workers: 1 });
  assert.match(
    JSON.stringify(busy.warnings),
    /already contain queueing \(the worker pool of api was 80% busy/,
  );
  assert.doesNotMatch(JSON.stringify(busy.warnings), /sampling/);
  assert.doesNotMatch(staticSvg(busy.plot()), /NaN|undefined/);
  assert.match(staticSvg(busy.plot({ title: "Our shop" })), />Our shop</);
});

thorough(
  "an assistant imports traces into the user's folder, and simulates and sizes the model",
  async () => {
    const [mine, theirs] = InMemoryTransport.createLinkedPair();
    const assistant = new Client({ name: "test", version: "1" });
    await mcpServer({ folder }).connect(theirs);
    await assistant.connect(mine);
    const ask = async (name: string, given: Record<string, unknown>): Promise<string> =>
      ((await assistant.callTool({ name, arguments: given })).content as { text: string }[])[0].text;
    try {
      assert.match(
        await ask("import_traces", { traces: [traces], facts, name: "../out" }),
        /name must contain only/,
      );
      assert.match(
        await ask("import_traces", { traces: [traces], facts, name: "facts" }),
        /Wrote .*facts-2\.json/,
      );
      const system = join(folder, "facts-2.json");
      assert.match(
        await ask("simulate", {
          system,
          settings: { "api.replicas": 2, measure: "latency(GET /cart)", ...SHORT },
        }),
        /latency of GET \/cart/,
      );
      const size = {
        system,
        find: ["api.replicas=1:9"],
        meet: ["GET /cart p99 <= 1 s"],
        settings: { rate: "120/s" },
      };
      assert.match(await ask("size", size), /^api\.replicas = 3/);
    } finally {
      await assistant.close();
    }
  },
);
