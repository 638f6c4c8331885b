/** Simulates lists of transfers between nodes, for the laws about links. */
import { protocolNamed, scenario, simulation, study } from "protolab";
import { simulateRun } from "../../../lib/simulation/timed/run.ts";

/** Bytes per second of every link, unless the settings state another bandwidth. */
export const SPEED = 12.5e6;

/**
 * Simulates transfers, each given as `[from, to, start, bytes]`. The result's `arrivals` are in the order of the
 * list, and its `ends` are pairs of a time and a size, in the order of time.
 *
 * @param ingress the bytes per second of the incoming links
 */
export function transfer(
  list: readonly number[][],
  settings: Readonly<Record<string, string | number | boolean>>,
  faults: readonly string[],
  seed: number,
  ingress = SPEED,
) {
  const { nodes = 4, ...stated } = settings;
  const own = { nodes: Number(nodes), bandwidth: "100 Mbit/s", transport: "ideal", duration: "2000 s" };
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
  const usual = study(scenario(copies, stated, faults)).systemAt({});
  const system = { ...usual, network: { ...usual.network, ingress: 8 * ingress } };
  const run = simulateRun(protocolNamed(system.protocol), system, null, {
    seed,
    operations: 1,
    maxSeconds: Number.parseFloat(String(settings.duration ?? own.duration)),
  });
  const arrivals = list.map((_, i) => run.own[`end${i}`]);
  return {
    arrivals,
    ends: list.map((one, i) => [arrivals[i], one[3]]).sort((a, b) => a[0] - b[0]),
    spans: run.faults?.spans ?? [],
    spared: run.sparedSeconds ?? 0,
    busy: run.utilisation.egress[0],
  };
}
