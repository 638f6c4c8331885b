/**
 * The law "same link": a bandwidth fault only changes a number. A factor next to 1 changes nothing, and a fault from
 * time 0 equals that bandwidth as a setting.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { sized } from "../../../lib/cases.fixture.ts";
import { type Choices, choices } from "./laws.fixture.ts";
import { SPEED, transfer } from "./transfers.fixture.ts";

const SETS = sized(60, 300);
/** The relative difference that is allowed between two arrival times. */
const TOLERANCE = 1e-4;
const NODES = 5;

type Settings = Parameters<typeof transfer>[1];

const SITES = { rttMatrix: "ibm-cloud-regions-2026", within: "1 ms" };
const PLACES = ["London=4,Frankfurt=1", "London=2,Frankfurt=3", "London=2,Frankfurt=1,Dallas=2"];

function settingsOf(pick: Choices): Settings {
  const sites = {
    ...SITES,
    place: pick.of(PLACES),
    siteBandwidth: pick.of(["20 Mbit/s", "70 Mbit/s", "150 Mbit/s"]),
  };
  const path = pick.of<Settings>([{ rtt: "20 ms" }, sites, { ...sites, siteLinks: "per-connection" }]);
  const tcp = { transport: "tcp", tcpWindow: pick.of(["50 kB", "150 kB", "400 kB"]) };
  const transport = pick.of<Settings>([{}, tcp, tcp, { ...tcp, tcpSlowStart: true }]);
  return { nodes: NODES, ...path, ...transport, linkSharing: pick.of(["fifo", "fair"]) };
}

/** Draws transfers of distinct sizes. Two that end at the same instant could pass an incoming link in either order. */
function transfersOf(pick: Choices): number[][] {
  return Array.from({ length: 1 + pick.below(7) }, () => {
    const from = pick.of([0, 0, 0, 1, 1, 2]);
    const to = (from + 1 + pick.below(NODES - 1)) % NODES;
    const bytes = Math.round(pick.of([2e3, 1e5, 2e6, 10e6]) * (1 + pick.below(1000) / 1000));
    return [from, to, pick.of([0, 0, 0.3, 1.5]), bytes];
  });
}

/** Lists the seeded sets for which two ways give different arrival times. */
function violations(ways: (list: number[][], settings: Settings, pick: Choices) => number[][]): string[] {
  return Array.from({ length: SETS }, (_, seed) => {
    const pick = choices(seed);
    const settings = settingsOf(pick);
    const list = transfersOf(pick);
    const [one, other] = ways(list, settings, pick);
    const isSame = one.every((time, i) => Math.abs(other[i] / time - 1) <= TOLERANCE);
    return isSame ? [] : [`seed ${seed}: ${one} and ${other} for ${JSON.stringify([settings, list])}`];
  }).flat();
}

const faultsOn = (nodes: readonly number[], factor: number, when: string): string[] =>
  nodes.map((node) => `bandwidth node=${node} factor=${factor} ${when}`);

const SLOWED = [[0], [1], [0, 1], [0, 1, 2, 3, 4]];

test("a fault with a factor next to 1 changes no transfer", () => {
  const found = violations((list, settings, pick) => {
    const when = pick.of(["at=0s", "at=0.4s", "at=0.2s lasts=0.5s every=1s"]);
    const faults = faultsOn(pick.of(SLOWED), pick.of([1 - 1e-8, 1 + 1e-8]), when);
    return [transfer(list, settings, [], 1).arrivals, transfer(list, settings, faults, 1).arrivals];
  });
  assert.equal(found.length, 0, `${found.length} sets, such as ${found.slice(0, 3).join("\n")}`);
});

test("a fault from time 0 equals that bandwidth", () => {
  const found = violations((list, settings, pick) => {
    const nodes = pick.of(SLOWED);
    const factor = pick.of([0.1, 0.4, 3]);
    const machine = nodes.map((node) => `node ${node}: bandwidth=${8 * SPEED * factor} bit/s`).join("; ");
    return [
      transfer(list, { ...settings, machine }, [], 1).arrivals,
      transfer(list, settings, faultsOn(nodes, factor, "at=0s"), 1).arrivals,
    ];
  });
  assert.equal(found.length, 0, `${found.length} sets, such as ${found.slice(0, 3).join("\n")}`);
});
