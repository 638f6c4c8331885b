/** The law "spelling": one model gives the same values and units with other identifiers, helpers, classes, and nesting. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { transformSync } from "esbuild";
import { runOnce, scenario, simulation } from "protolab";
import { sized } from "../../../lib/cases.fixture.ts";
import { assertAlike, type Choices, choices } from "./laws.fixture.ts";

/** The steps of a request. `$` is the simulation, and `<…>` is a plain wait. */
const STEPS = [
  "yield* <$.sleep($.settings.pause)>;",
  '$.record("inTime", (yield* $.within(0.0123, <pool.use(HOLD)>)) !== null);',
  'let tries = 0; for (; $.random.bernoulli(0.4); tries++) yield* $.sleep($.settings.pause); $.record("tries", tries);',
  'if (yield* $.within(0.0171, <inbox.take()>)) $.count("taken"); else inbox.offer(1);',
  'yield* $.sleep(0.0071); $.record("excess", SINCE(start) - 0.003);',
  '$.record("instant", SINCE($.now));',
];
/** Only a value other than the default reaches this call. */
const REMOTE = "for (let to = 1; to < $.settings.copies; to++) yield* $.call(to, () => $.sleep(0.001));";
const STARTS = {
  arrivals: "$.arrivals(() => CALL);",
  loop: "$.spawn(function* () { for (let i = 0; i < 60; i++) { yield* $.sleep(Math.E / 100); yield* CALL; } });",
};

/** The places for the two parts of a model. */
const LAYOUTS: readonly ((name: string, body: string, start: string) => string)[] = [
  (name, body, start) =>
    `return (${name}) => { function* work(pool, inbox) { ${body} } ${start} };`
      .replace("CALL", "work(pool, inbox)")
      .replaceAll("$", name),
  (name, body, start) =>
    `function* work($, pool, inbox) { ${body} } function begin($) { ${start} } return (sim) => begin(sim);`
      .replace("CALL", "work($, pool, inbox)")
      .replaceAll("$", name),
  (name, body, start) =>
    `class Model { constructor(given) { $ = given; } *work(pool, inbox) { ${body} } begin() { const self = this; ${start.replaceAll("$", `self.${name}`)} } }
     return (sim) => new Model(sim).begin();`
      .replace("CALL", "self.work(pool, inbox)")
      .replaceAll("$", `this.${name}`),
];
/** A user's own object, whose methods have the names of the simulation's. */
const BYSTANDER =
  'const own = { nextRound() {}, send() {}, count() {} }; own.nextRound(); own.send(); own.count("ghost");';

function spelled(pick: Pick<Choices, "of">, steps: readonly string[], start: string): string {
  const body =
    `${pick.of(["", BYSTANDER])} const start = $.now; ${steps.join(" ")} $.record("reply", SINCE(start));`
      .replace("HOLD", pick.of(["0.02", "$.sleep(0.02)", "() => $.sleep(0.02)"]))
      .replace(/<([$a-z].*?\))>/g, (_, wait) =>
        pick.of([wait, `$.all([${wait}])`, `$.first([() => ${wait}])`]),
      )
      .replace(/SINCE\((.*?)\)/g, (_, from) =>
        pick.of([`$.now - ${from}`, `((from) => $.now - from)(${from})`]),
      );
  const setup = `const [pool, inbox] = [$.resource("pool"), $.channel("inbox")]; ${start}`;
  const code = `function make() { ${pick.of(LAYOUTS)(pick.of(["sim", "env", "world"]), body, setup)} }`;
  return pick.of([code, transformSync(code, { minify: true }).code]);
}

function outcomeOf(code: string, settings: Record<string, string | number>): unknown {
  const model = simulation("spelled", settings, new Function(`${code}; return make();`)());
  const { own, quantities = {} } = runOnce(scenario(model, { copies: 3 }), { seed: 1, operations: 60 });
  return Object.keys(own).map((name) => [name, Number(own[name].toFixed(9)), quantities[name].dimension]);
}

test("a model's values and units do not depend on how it is written", (t) => {
  t.mock.method(console, "error", () => {});
  for (let seed = 0; seed < sized(12, 240); seed++) {
    const pick = choices(seed);
    const kind = pick.of(["arrivals", "loop", "nodes"] as const);
    const steps = pick.shuffled(STEPS).slice(pick.below(4));
    const machines = kind === "nodes" && { nodes: 3, rtt: "10 ms", cpuSend: "0 s", cpuReceive: "0 s" };
    const settings = {
      copies: 1,
      pause: pick.of(["1 s", "10 ms"]),
      ...(kind !== "loop" && { rate: "30/s" }),
      ...machines,
    };
    const parts = [
      kind === "nodes" ? [...steps, REMOTE] : steps,
      kind === "loop" ? STARTS.loop : STARTS.arrivals,
    ] as const;
    const plain = spelled({ of: (items) => items[0] }, ...parts);
    const other = spelled(pick, ...parts);
    const expected = outcomeOf(plain, settings);
    assertAlike(outcomeOf(other, settings), expected, other);
    assert.doesNotMatch(JSON.stringify(expected), /"tries",[\d.]+,"time"|"reply",[\d.]+,"one"/);
  }
});

test("a call that no trial reaches fails with its remedy, which works", () => {
  const late = (isStated: boolean) =>
    simulation(`late${isStated}`, { size: 1, rate: "1/s" }, (sim) => {
      const env = sim;
      if (isStated) sim.uses("nodes");
      sim.arrivals(() => (env.settings.size === 77 ? env.compute(1) : env.sleep(1)));
    });
  const run = (isStated: boolean) =>
    runOnce(scenario(late(isStated), { size: 77 }), { seed: 1, operations: 1 });
  assert.throws(() => run(false), /call sim\.uses\("nodes"\)/);
  assert.ok(run(true).utilisation.cpu[0] > 0.5);
});
