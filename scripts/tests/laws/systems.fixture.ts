/** The systems on which the laws of load hold: all that ship, a user's protocol, and a simulation. */
import { protocolIndex, scenario, simulation } from "protolab";
import { sampled } from "../../../lib/cases.fixture.ts";
import { tree } from "../../../lib/derive/topologies.fixture.ts";
import { productIndex } from "../../../lib/products/index.ts";

type Named = readonly [name: string, make: () => ReturnType<typeof scenario>];

const calling = (): ReturnType<typeof simulation> =>
  simulation("calling", { nodes: 2, rate: "100/s" }, (sim) =>
    sim.arrivals(function* () {
      sim.record("size [B]", 100);
      yield* sim.call(1, sim.sleep("1 ms"));
    }),
  );

/** Lists the systems. In CI, only one in `stride` of the shipped ones remains. */
export const lawSystems = (stride: number): Named[] => [
  ...sampled([...protocolIndex.keys(), ...productIndex.keys()], stride).map(
    (name): Named => [name, () => scenario(name, name === "station" ? { serviceTime: "1 ms" } : {})],
  ),
  ["a user's protocol", () => scenario(tree, { nodes: 7 })],
  ["a simulation", () => scenario(calling())],
];
