/** Tests Explore's worker as it is bundled. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import type * as mathjs from "../../formula/mathjs.ts";
import { defineModel } from "../../formula/model.ts";
import type * as readers from "../../products/config/configuration.ts";
import { defineProtocol } from "../../protocols/define-protocol.ts";
import { registerProtocol } from "../../protocols/registry.ts";
import type * as files from "../../scenario/files.ts";
import { formula } from "../../scenario/formula.ts";
import { systemNamed } from "../explore/catalog.ts";
import { addOwnSystem } from "../explore/own-system.ts";
import type * as pageFiles from "../explore/page-files.ts";
import type * as pageMathjs from "../explore/page-mathjs.ts";
import type * as pageReaders from "../explore/page-readers.ts";
import { startScript, type TestedWorker } from "../explore/worker.fixture.ts";
import { buildWorker, type OwnSystem } from "./build-worker.ts";

/** Compiles only if the second module has every export of the first. */
type Replaces<Original, Replacement extends Original> = [Original, Replacement];
void (undefined as unknown as [
  Replaces<typeof files, typeof pageFiles>,
  Replaces<typeof mathjs, typeof pageMathjs>,
  Replaces<typeof readers, typeof pageReaders>,
]);

const folder = mkdtempSync(join(tmpdir(), "protolab-worker-"));
after(() => rmSync(folder, { recursive: true }));

/** Writes and loads a protocol file. `code` defines the given model, and may do anything else. */
function ownSystem(name: string, model: unknown, code: string): OwnSystem {
  const head = { name, entry: "leader", answers: "none", defaults: { rtt: "10 ms" } } as const;
  const path = join(folder, `${name}.ts`);
  writeFileSync(
    path,
    `import { defineModel, defineProtocol, formula } from "protolab";
    ${code}
    export const own = defineProtocol({ ...${JSON.stringify(head)}, boot: () => ({}), messages: {},
      request: (_node, operation, context) => context.reply(operation, operation.id) });`,
  );
  const own = defineProtocol({ ...head, boot: () => ({}), messages: {}, request: () => {} });
  registerProtocol(own);
  return addOwnSystem({ path, name, exports: { own, model } }, folder);
}

/** Returns a system whose model has the id of a shipped model, and predicts a number of round trips. */
function withModel(name: string, roundTrips: number): OwnSystem {
  const definition = {
    id: "mmc",
    title: "A number of round trips",
    cites: ["By construction"],
    assumes: ["no queueing"],
    inputs: { rtt: { tex: "R", dimension: "time", meaning: "round-trip time" } },
    outputs: { latency: { tex: "L", dimension: "time", meaning: "latency" } },
    equations: [`latency = ${roundTrips} * rtt`],
  } as const;
  const code = `export const model = defineModel(${JSON.stringify(definition)});`;
  return ownSystem(name, defineModel(definition), code);
}

const EQUATIONS = "rho = rate * 1 ms; rho < 1; commitLatency = nodes * rtt + 2 ms";

const systems = ["raft", "mmc", "balancer"];
describe("Explore's worker", () => {
  let hear: TestedWorker["hear"];
  let stop: TestedWorker["stop"];
  before(async () => {
    const { pages } = await buildWorker(systems.map(systemNamed), [
      withModel("two", 2),
      ownSystem("broken", undefined, "Buffer.alloc(8);"),
      withModel("five", 5),
      ownSystem("stated", formula(EQUATIONS), `export const model = formula("${EQUATIONS}");`),
      ownSystem("unexported", undefined, `formula("${EQUATIONS}");`),
    ]);
    ({ hear, stop } = startScript(pages["explore-worker.js"]));
  });

  test("the worker draws and simulates with eval disabled", async () => {
    const width = 600;
    for (const [id, system] of systems.entries()) {
      const state = `system=${system}`;
      const sketch = await hear("curve", { ask: "curve", id, state, width, sketch: true });
      assert.match(sketch.svg, /^<svg [\s\S]*limit: /, system);
    }
    const { point } = await hear("point", { ask: "simulate", id: 8, state: "system=balancer" });
    const { low, high } = point.simulated ?? assert.fail("no estimate");
    const model = Number(point.model);
    assert.ok(model > 0.01 && Number(low) < model && model < Number(high), JSON.stringify(point));
    stop();
    const state = "system=raft&crash=4s";
    const { line } = await hear("timeLine", { ask: "timeLine", id: 9, state, width });
    assert.match(line.svg, /^<svg /);
    const need = "system=mmc&serviceTime=10ms&need=mean,20ms,200/s";
    const { headline } = await hear("sized", { ask: "size", id: 9, state: need, width });
    assert.equal(headline, "3 servers.");
    const messages = await hear("messages", { ask: "messages", id: 9, state, rate: 100, width });
    assert.match(messages.svg, /^<svg /);
  });

  test("users' systems keep their own models, even if the models have the same id", async () => {
    const predicted: unknown[] = [];
    for (const name of ["two", "five"]) {
      const { point } = await hear("point", { ask: "simulate", id: 10, state: `system=${name}` });
      stop();
      predicted.push(point.model);
    }
    assert.deepEqual(predicted, [0.02, 0.05]);
  });

  test("an exported formula is drawn, and one that is not exported does no harm", async () => {
    const curve = { ask: "curve", id: 11, width: 600, sketch: false } as const;
    assert.match((await hear("curve", { ...curve, state: "system=stated" })).svg, /limit: 1,?000\/s/);
    const { point } = await hear("point", { ask: "simulate", id: 11, state: "system=stated&nodes=5" });
    stop();
    assert.equal(point.model?.toFixed(9), "0.052000000");
    assert.notEqual((await hear("curve", { ...curve, state: "system=unexported" })).noModel, null);
  });

  test("a file that throws in a browser is named with its error, on every request for its system", async () => {
    for (const sketch of [true, false])
      await assert.rejects(
        hear("curve", { ask: "curve", id: 12, state: "system=broken", width: 600, sketch }),
        /\.\/broken\.ts: cannot be loaded in a browser: Buffer is not defined/,
      );
  });
});
