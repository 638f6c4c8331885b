/** Fuzzing assertions shared by the tests of all protocols. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { FEW_SEEDS } from "../cases.fixture.ts";
import { packagePath } from "../files/package-paths.ts";
import { protocolNamed } from "../protocols/index.ts";
import type { Mutant } from "../simulation/mutant.ts";
import type { AnyProtocol } from "../simulation/protocol.ts";
import { type CampaignOptions, type CampaignResult, campaign, reportWalk } from "./campaign.ts";
import { partCode } from "./campaign-code.ts";

// Use the worker bundle, as real fuzzing runs do. It saves a tenth of the tests' CPU time.
const { runPart } = partCode();

/** Minimum fraction of fault schedules in which each `sometimes` condition must occur. */
const LEAST = 0.01;

type Counts = Pick<CampaignOptions, "walks" | "schedules">;

/** Returns the given numbers of walks and schedules, or a fiftieth of them with `FEW_SEEDS`. */
export const scaled = ({ walks, schedules }: Counts): Counts =>
  FEW_SEEDS ? { walks: Math.ceil(walks / 50), schedules: Math.ceil(schedules / 50) } : { walks, schedules };

/**
 * Fuzzes a protocol. Uses the faster bundle, unless the protocol adds `sometimes` conditions to the built-in
 * one.
 */
export function campaignOf(protocol: AnyProtocol, options: CampaignOptions): CampaignResult {
  const known = protocolNamed(protocol.name).sometimes;
  if (Object.keys(protocol.sometimes).some((event) => !(event in known))) return campaign(protocol, options);
  const { nodes = 3, settings = {}, walks, schedules, semantics } = options;
  const asked = semantics === undefined ? {} : { semantics };
  const part = { protocol: protocol.name, mutant: null, nodes, settings, from: 0, walks, schedules };
  return runPart({ ...part, ...asked });
}

/** Asserts that there are no violations or stuck schedules, and that every `sometimes` condition occurs. */
export function assertSafe(protocol: AnyProtocol, options: CampaignOptions): void {
  const { walks, schedules } = campaignOf(protocol, { ...options, ...scaled(options) });
  if (walks.first !== null) {
    const { violation, actions } = reportWalk(protocol, walks.first, options);
    assert.fail(
      `${protocol.name}: walk ${walks.first}: ${violation.kind} ${violation.name}: ${violation.detail}\n${actions.join("\n")}`,
    );
  }
  const { violation } = schedules;
  assert.equal(
    schedules.first,
    null,
    `${protocol.name}: schedule ${schedules.first}: ${violation?.kind} ${violation?.name}: ${violation?.detail}`,
  );
  assert.equal(
    schedules.firstStuck,
    null,
    `${protocol.name}: no progress after schedule ${schedules.firstStuck} (${schedules.stuck} stuck in total)`,
  );
  // The first seeds are too few to measure how often a rare event occurs.
  if (FEW_SEEDS) return;
  for (const name of Object.keys(protocol.sometimes)) {
    const share = schedules.sometimes[name] / schedules.tried;
    assert.ok(share >= LEAST, `${protocol.name}: ${name} occurred in only ${100 * share}% of the schedules`);
  }
}

/**
 * The seeds that first caught each mutant, from the committed table, by protocol and mutant ID. They are
 * tried first, because some bugs appear only once in 200,000 walks. If a seed no longer catches its bug, the
 * search starts from scratch.
 */
const seedsOf = new Map(
  readFileSync(packagePath("data/golden/mutants.csv"), "utf8")
    .trimEnd()
    .split("\n")
    .slice(1)
    .map((line) => line.split(","))
    .map((cells) => [`${cells[0]} ${cells[1]}`, { walks: cells[5], schedules: cells[9] }] as const),
);

/** Returns whether a seed from the table still catches the mutant. */
function caughtAsBefore({ id, nodes = 3, settings = {}, protocol }: Mutant): boolean {
  const seeds = seedsOf.get(`${protocol.name} ${id}`);
  return (["walks", "schedules"] as const).some((kind) => {
    const seed = seeds?.[kind] ?? "";
    if (seed === "") return false;
    const one = { walks: 0, schedules: 0, [kind]: 1, from: Number(seed) };
    return runPart({ protocol: protocol.name, mutant: id, nodes, settings, ...one })[kind].violations > 0;
  });
}

/** Increasing fractions of the run budget, so that bugs that are easy to find are found cheaply. */
const SHARES = [0.01, 0.03, 0.1, 0.3, 1];

/**
 * Asserts that a mutant behaves as its class says: a safety mutant is caught, an equivalent one is not, and a
 * liveness mutant only stalls. Scripted mutants are tested by scenarios instead.
 */
export function assertCaught(mutant: Mutant, options: Counts): void {
  if (mutant.kind === "scripted" || (mutant.kind === "safety" && caughtAsBefore(mutant))) return;
  const few = { walks: Math.min(options.walks, 20_000), schedules: Math.min(options.schedules, 200) };
  // Only searches that must find nothing can use fewer seeds.
  const counts = { safety: options, equivalent: scaled(few), liveness: { ...few, walks: scaled(few).walks } };
  const { caught, stuck } = triedUntilCaught(mutant, counts[mutant.kind]);
  if (mutant.kind === "safety") assert.ok(caught !== null, `${mutant.id} ${mutant.name} must be caught`);
  if (mutant.kind === "equivalent")
    assert.equal(caught, null, `${mutant.id} ${mutant.name} is not equivalent: ${caught}`);
  if (mutant.kind === "liveness")
    assert.ok(
      caught === null && stuck > 0,
      `${mutant.id} ${mutant.name} must stall without violating safety`,
    );
}

/**
 * Alternates walks and schedules until one fails. Returns that run, if any, and the number of stuck
 * schedules.
 */
function triedUntilCaught(
  { id, kind, nodes = 3, settings = {}, protocol }: Mutant,
  all: Counts,
): { caught: string | null; stuck: number } {
  let stuck = 0;
  let done = { walks: 0, schedules: 0 };
  for (const share of SHARES) {
    const upTo = { walks: Math.ceil(share * all.walks), schedules: Math.ceil(share * all.schedules) };
    const part = (kind: "walks" | "schedules") =>
      runPart({
        protocol: protocol.name,
        mutant: id,
        nodes,
        settings,
        stopAtFirst: true,
        walks: 0,
        schedules: 0,
        from: done[kind],
        [kind]: upTo[kind] - done[kind],
      })[kind];
    const walks = part("walks");
    if (walks.first !== null) return { caught: `walk ${walks.first}`, stuck };
    const schedules = part("schedules") as CampaignResult["schedules"];
    if (schedules.first !== null) return { caught: `schedule ${schedules.first}`, stuck };
    stuck += schedules.stuck;
    if (FEW_SEEDS && kind === "liveness" && stuck > 0) break;
    done = upTo;
  }
  return { caught: null, stuck };
}
