/** Finds the facts about a simulation from its trial runs: what it uses, and the quantities that it reports. */
import type { Parameter } from "../../core/settings/parameters.ts";
import type { OwnProtocol } from "../../protocols/registry.ts";
import {
  type Ability,
  type ProcessFacts,
  ProcessMistake,
  type QuantityInfo,
  type QuantityInfos,
} from "../../simulation/processes/model.ts";
import { peakOf, rateOf } from "../../simulation/processes/quantities.ts";
import type { Votes } from "../../simulation/processes/time-evidence.ts";
import { typedText } from "../settings/structured-values.ts";
import type { Mention, SourceHints } from "./source.ts";
import { runTrial, type Trial } from "./trials.ts";

const ABILITIES: readonly Ability[] = ["hasArrivals", "hasNodes", "hasRounds"];
/** Fraction of a quantity's nonzero values that must be differences of clock readings for it to count as a time. */
const MOSTLY = 0.9;

/** A trial at the defaults, with the abilities that it was given. */
interface Planned extends Trial {
  readonly abilities: readonly Ability[];
  readonly own?: OwnProtocol;
}

/** Lists other values of a setting that may lead to other calls. */
function variationsOf(parameter: Parameter): string[] {
  if (parameter.kind === "choice") return parameter.choices.slice(1);
  if (parameter.kind === "boolean") return [String(!parameter.default)];
  if (!("dimension" in parameter)) return [];
  const value = Number(parameter.default);
  return (value === 0 ? [1, 3] : [2 * value, 8 * value, 0]).map((one) => typedText(one, parameter.dimension));
}

const needsOf = ({ world }: Trial): Ability[] => ABILITIES.filter((one) => world?.needed[one]);
const isMostly = (votes: Votes | undefined, key: "elapsed" | "uneven"): boolean =>
  votes !== undefined && votes.all > 0 && votes[key] >= MOSTLY * votes.all;

export class FactFinder {
  private readonly hints: SourceHints;
  private readonly define: (facts: ProcessFacts) => OwnProtocol;

  /** @param define registers the simulation with some facts */
  constructor(hints: SourceHints, define: FactFinder["define"]) {
    this.hints = hints;
    this.define = define;
  }

  private factsWith(abilities: readonly Ability[]): ProcessFacts {
    const [hasArrivals, hasNodes, hasRounds] = ABILITIES.map((one) => abilities.includes(one));
    const named = this.hints.mentions(hasRounds).filter(({ isCertain }) => isCertain);
    const quantities = Object.fromEntries(named.reverse().map(({ name, info }) => [name, info]));
    return { hasArrivals, hasNodes, hasRounds, quantities };
  }

  /** Runs a trial, and runs it again for as long as its calls need more. */
  private planned(abilities: readonly Ability[]): Planned {
    try {
      const own = this.define({ ...this.factsWith(abilities), isProbe: true });
      const trial = runTrial(own);
      const missing = needsOf(trial).filter((one) => !abilities.includes(one));
      return missing.length > 0 ? this.planned([...abilities, ...missing]) : { ...trial, abilities, own };
    } catch (error) {
      return { abilities, error };
    }
  }

  /** Some defaults, such as a `schedule`, are valid only with an ability. A trial must then confirm that it is used. */
  private firstPlan(): Planned {
    const first = this.planned([]);
    const guesses: readonly Ability[][] = [["hasArrivals"], ["hasNodes"], ["hasArrivals", "hasNodes"]];
    for (const more of first.error ? guesses : []) {
      if (more.some((one) => first.abilities.includes(one))) continue;
      const other = this.planned([...first.abilities, ...more]);
      if (more.every((one) => needsOf(other).includes(one))) return other;
    }
    return first;
  }

  /** Tries other settings, if the source has a call that the defaults did not reach. */
  private widened(plan: Planned): Planned {
    const { abilities, own, error } = plan;
    const wanted = ABILITIES.filter((one) => !abilities.includes(one) && this.hints.mayNeed(one));
    if (error || own === undefined || wanted.length === 0) return plan;
    for (const [key, parameter] of Object.entries(own.protocol.parameters))
      for (const value of variationsOf(parameter)) {
        const more = needsOf(runTrial(own, { settings: { [key]: value }, isBrief: true })).filter((one) =>
          wanted.includes(one),
        );
        if (more.length > 0) return this.widened(this.planned([...abilities, ...more]));
      }
    return plan;
  }

  /** @throws the mistake that the trial at the defaults finds */
  find(): ProcessFacts {
    const { abilities, own, error, world, window, changesVariables } = this.widened(this.firstPlan());
    if (error || !own || !world || !window) throw error;
    if (changesVariables)
      console.error(
        `${own.protocol.name} changes variables outside its function. Each run of a study has its own copy of them, so your script will not see the changes; report values with sim.record or sim.count`,
      );
    const facts = this.factsWith(abilities);
    const { quantities } = world.quantities.between(new Map(), new Map(), 1, window.showsRates);
    const votes = facts.hasRounds ? new Map() : (world.evidence?.votes ?? new Map());
    return {
      ...facts,
      canFail: world.hasFailures || this.hints.mayFail(),
      quantities: inOrder(
        withUnits(quantities, votes, own),
        this.hints.mentions(facts.hasRounds),
        facts.hasRounds,
      ),
    };
  }
}

/** Makes the differences of clock readings times, and marks the plain numbers whose unit is unknown. */
function withUnits(infos: QuantityInfos, plain: ReadonlyMap<string, Votes>, own: OwnProtocol): QuantityInfos {
  const isOpen = (votes: Votes): boolean =>
    votes.all === 0 || (isMostly(votes, "elapsed") && !isMostly(votes, "uneven"));
  const distorted = [...plain.values()].some(isOpen)
    ? runTrial(own, { isDistorted: true }).world?.evidence?.votes
    : undefined;
  const found = [...plain].map(([name, first]): [string, QuantityInfo] => {
    const votes = isOpen(first) ? distorted?.get(name) : first;
    const info = infos[name];
    const isElapsed = isMostly(votes, "elapsed");
    if (isElapsed && first.factor !== 1 && info.dimension === "time")
      throw new ProcessMistake(
        `${name} gets differences of sim.now, which are seconds, but its name has another unit; remove that unit`,
      );
    // The source's hint gives way to the values of a sample or a result.
    const isRefuted = Boolean(votes?.all) && ["sample", "result"].includes(info.kind);
    const isTime = first.hasUnit
      ? info.dimension === "time"
      : isElapsed || (info.dimension === "time" && !isRefuted);
    if (isTime) return [name, { ...info, dimension: "time", ...(isElapsed && { isElapsed }) }];
    return [
      name,
      first.hasUnit || info.kind === "count" ? info : { ...info, dimension: "one", isBare: true },
    ];
  });
  return { ...infos, ...Object.fromEntries(found) };
}

/** Sorts the whole quantities as the source does, and gives each count its rate and each level its maximum. */
function inOrder(infos: QuantityInfos, mentions: readonly Mention[], hasRounds: boolean): QuantityInfos {
  const all: Record<string, QuantityInfo> = {};
  for (const name of [...mentions.map((one) => one.name), ...Object.keys(infos)]) {
    const info = infos[name];
    if (info === undefined || info.part || name in all) continue;
    all[name] = info;
    if (info.kind === "count") all[`${name}.rate`] = { ...infos[`${name}.rate`], ...rateOf(info, hasRounds) };
    if (info.kind === "level" && !info.isAutomatic) all[`${name}.max`] = peakOf(info);
  }
  return all;
}
