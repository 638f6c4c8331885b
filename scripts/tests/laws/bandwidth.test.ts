/** The law "traffic", under faults: a link never carries more bytes than the integral of its bandwidth. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { protocolNamed, scenario, simulation, study } from "protolab";
import { cases } from "../../../lib/cases.fixture.ts";
import { simulateRun } from "../../../lib/simulation/timed/run.ts";
import { slow } from "../../../lib/slow.fixture.ts";
import { choices } from "./laws.fixture.ts";

const QUIET = { seed: 1, runs: 5, workers: 1, progress: false } as const;
/** Bytes per second of every link. */
const SPEED = 12.5e6;

/** Simulates transfers, each given as `[from, to, start, bytes]`. Returns their ends and sizes in order, and the faults. */
function transfer(
  list: readonly number[][],
  settings: { linkSharing: string },
  faults: readonly string[],
  seed: number,
) {
  const own = { nodes: 3, bandwidth: "100 Mbit/s", duration: "2000 s" };
  const copies = simulation("copies", own, (sim) => {
    for (const [i, [from, to, start, bytes]] of list.entries())
      sim.onNode(from, function* () {
        yield* sim.sleep(start);
        function* arrive() {
          sim.result(`end${i}`, sim.now);
          yield* sim.sleep(0);
        }
        yield* sim.call(to, arrive(), { bytes });
      });
  });
  const system = study(scenario(copies, settings, faults)).systemAt({});
  const run = simulateRun(protocolNamed(system.protocol), system, null, {
    seed,
    operations: 1,
    maxSeconds: 2000,
  });
  const ends = list.map((one, i) => [run.own[`end${i}`], one[3]]).sort((a, b) => a[0] - b[0]);
  return { ends, spans: run.faults?.spans ?? [] };
}

test("the bytes that have crossed a link are at most its integral, and a backlog uses all of it", () => {
  for (let seed = 0; seed < cases(600); seed++) {
    const pick = choices(seed);
    const [isOutgoing, factor] = [pick.of([true, false]), pick.of([0.1, 0.5, 3])];
    const when = pick.of(["at=1s", "at=0.5s lasts=2s", "at=1s lasts=1s every=2s", "mttf=1s mttr=1s"]);
    const linkSharing = pick.of(["fifo", "fair"]);
    const list = Array.from({ length: 1 + pick.below(6) }, (_, i) => [
      ...(isOutgoing ? [0, 1 + pick.below(2)] : [1 + pick.below(2), 0]),
      i === 0 ? 0 : pick.of([0, 0.3, 1.5]),
      i === 0 ? 100e6 : pick.of([1e5, 5e6, 40e6]),
    ]);
    const fault = `bandwidth node=0 factor=${factor} ${when}`;
    const { ends, spans } = transfer(list, { linkSharing }, [fault], seed);
    const integral = (time: number): number =>
      SPEED *
      spans.reduce(
        (sum, { from, to }) => sum + (factor - 1) * Math.max(0, Math.min(time, to ?? time) - from),
        time,
      );
    const text = `${fault}, ${linkSharing}: ${JSON.stringify(list)}`;
    let carried = 0;
    for (const [time, bytes] of ends) {
      carried += bytes;
      assert.ok(carried <= integral(time) * (1 + 1e-9), `${carried} B at ${time} s under ${text}`);
    }
    // Above a factor of 1, the other nodes' links are the slower ones.
    if (isOutgoing && factor < 1) assert.ok(carried > 0.99 * integral(ends[ends.length - 1][0]), text);
  }
});

const copy = simulation("copy", { nodes: 2, bandwidth: "100 Mbit/s", duration: "200 s" }, (sim) => {
  sim.onNode(0, function* () {
    yield* sim.call(1, sim.sleep(0), { bytes: 100e6 });
    sim.result("done", sim.now);
  });
});

slow(
  "a copy of 100 MB takes 1 + 7 × 10 s if its link drops to a tenth after 1 s, or else a warning says why not",
  async () => {
    const under = (node: string) =>
      study(scenario(copy, {}, [`bandwidth node=${node} factor=0.1 at=1s`])).run({ ...QUIET, runs: 20 });
    const [named, chosen] = [await under("0"), await under("random")];
    assert.ok(Math.abs(named.record().estimate - 71) < 0.01, String(named.record()));
    assert.deepEqual(
      [named, chosen].map(({ warnings }) => warnings.map(({ code }) => code)),
      [[], ["spared-backlog"]],
    );
  },
);

for (const node of ["0", "leader"])
  slow(`a link of node=${node} that has a tenth of its speed half of the time sustains 55%`, async () => {
    const links = { nodes: 3, payload: "100 kB", bandwidth: "100 Mbit/s" };
    const at = (rate: number) =>
      study(
        scenario("raft", { ...links, rate }, [`bandwidth node=${node} factor=0.1 at=1s lasts=1s every=2s`]),
      );
    const { estimate, verdict } = (
      await at(10).run({ ...QUIET, operations: 500, measure: "capacity" })
    ).record({}, "capacity");
    assert.ok(Math.abs(estimate / (0.55 * 62.5) - 1) < 0.05, String(estimate));
    assert.ok(!["agrees", "differs"].includes(String(verdict)), String(verdict));
    assert.equal((await at(50).run({ ...QUIET, operations: 1000 })).rows[0].state, "unstable");
  });
