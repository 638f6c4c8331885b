/** Varies the options inside random service graphs. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { cases } from "../../../lib/cases.fixture.ts";
import { type RandomStream, randomStreams } from "../../../lib/core/random/random.ts";
import { idleSettings } from "../../../lib/protocols/idle-settings.ts";
import { slow } from "../../../lib/slow.fixture.ts";
import { inputOf, type Scenario, trialOf } from "./trial.fixture.ts";

type Options = Record<string, unknown>;
type Graph = Record<string, Options & { steps: Options[] }>;

const CALL: Options = {
  timeout: "4 ms",
  retries: 2,
  backoff: "2 ms",
  budget: 0.01,
  pool: 2,
  breaker: { after: 2, for: "20 ms" },
  deadline: true,
  optional: true,
  byKey: true,
  hedge: "3 ms",
  reads: true,
};
const SERVICE: Options = { servers: 2, workers: 3, queue: 1, shed: "2 ms", async: true };
const WORK = { work: "2 ms" };

const scenarioOf = (graph: object, set: Scenario["set"] = {}, faults: readonly string[] = []): Scenario => ({
  name: "services",
  set: { services: JSON.stringify(graph), rate: "400 1/s", keys: "8", timeout: "0.2 s", ...set },
  faults,
  seconds: 1,
});

function messagesOf(graph: object, set?: Scenario["set"]): string[] {
  const input = inputOf(scenarioOf(graph, set));
  assert.ok(input);
  return idleSettings(input.system, input.workload).map(({ message }) => message.replace("services: ", ""));
}

const calling = (call: Options, db: Options = {}): Graph => ({
  web: { workers: 4, steps: [{ call: "db", ...call }] },
  db: { steps: [WORK], ...db },
});

test("an ineffective call option gets a warning that names its prerequisite", () => {
  const canFail = "the call can fail (a timeout, or queue or shed at the callee)";
  for (const [call, message] of [
    [{ retries: 2 }, `retries has no effect unless ${canFail}`],
    [{ timeout: "5 ms", backoff: "1 ms" }, "backoff has no effect unless retries > 0"],
    [{ timeout: "5 ms", budget: 0.1 }, "budget has no effect unless retries > 0"],
    [{ deadline: true }, "deadline has no effect unless the call has a timeout or inherits a deadline"],
    [{ byKey: true }, "byKey has no effect unless db has several servers"],
    [{ pool: 4 }, "pool has no effect unless it is below 4, the most calls that web's workers can have open"],
  ] as const)
    assert.deepEqual(messagesOf(calling(call)), [`web.steps[0].${message}`]);
  assert.deepEqual(messagesOf(calling({ retries: 2, backoff: "1 ms", pool: 3 }, { queue: 5 })), []);
});

test("hedging to a single server, and byKey or a cache with a single key, get a warning", () => {
  assert.deepEqual(messagesOf(calling({ hedge: "1 ms" })), [
    "with web.steps[0].hedge, both copies go to the same server, because db has one server",
  ]);
  assert.deepEqual(messagesOf(calling({ timeout: "5 ms", hedge: "9 ms" }, { servers: 2 })), [
    "with web.steps[0].hedge, no second copy is sent, because the timeout is shorter",
  ]);
  assert.deepEqual(messagesOf(calling({ byKey: true }, { servers: 4 }), { keys: "1" }), [
    "with web.steps[0].byKey, requests go to 1 of 4 servers of db, because the workload has only 1 key; set keys",
  ]);
  assert.deepEqual(messagesOf({ web: { steps: [{ cache: { entries: 100 } }, WORK] } }, { keys: "1" }), [
    "with web.steps[0].cache, nearly every request is a hit, because the workload has only 1 key; set keys",
  ]);
});

test("the settings of a store are checked like those of its protocol", () => {
  const db = { store: "raft", settings: { clockDriftBound: 0.2, batchmax: 8, reads: "readIndex" } };
  assert.deepEqual(messagesOf({ web: { steps: [{ call: "db" }] }, db }), [
    "db.settings.batchmax has no effect, because raft has no such setting",
    "db.settings.clockDriftBound has no effect unless reads=lease",
  ]);
});

function randomGraph(random: RandomStream): Graph {
  const some = (options: Options, probability: number): Options =>
    Object.fromEntries(Object.entries(options).filter(() => random.uniform() < probability));
  const call = (to: string): Options => ({
    call: to,
    ...some(CALL, 0.3),
    ...some({ pool: 1, hedge: "6 ms" }, 0.1),
  });
  return {
    web: { ...some(SERVICE, 0.4), steps: [call("app"), WORK] },
    app: { ...some(SERVICE, 0.3), steps: [WORK, call("db")] },
    db: { ...some(SERVICE, 0.3), steps: [WORK] },
  };
}

/** Copies a graph without the option at a path such as `web.steps[0].retries`. */
function without(graph: Graph, path: string): Graph {
  const copy = structuredClone(graph);
  const [, service, step, option] = /^(\w+)(?:\.steps\[(\d)\])?\.(\w+)$/.exec(path) ?? [];
  delete (step === undefined ? copy[service] : copy[service].steps[Number(step)])[option];
  return copy;
}

slow("removing an option that is reported as having no effect leaves the run unchanged", () => {
  const random = randomStreams(1).stream("graphs");
  let checked = 0;
  for (let i = 0; i < cases(80); i++) {
    const graph = randomGraph(random);
    const faults = i % 3 === 0 ? ["loss probability=0.03"] : [];
    const trial = trialOf(scenarioOf(graph, {}, faults));
    assert.ok(trial, JSON.stringify(graph));
    for (const { name, isExact } of trial.idle) {
      if (!isExact) continue;
      const other = trialOf(scenarioOf(without(graph, name), {}, faults));
      assert.equal(other?.fingerprint, trial.fingerprint, `${name} of ${JSON.stringify(graph)}`);
      checked++;
    }
  }
  assert.ok(checked >= cases(80), `${checked} warnings`);
});
