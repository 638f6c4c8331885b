/** Chooses the cluster sizes, and the values of integer settings, at which to probe and to validate. */
import { type RandomStream, randomStreams } from "../core/random/random.ts";
import { CountFinder } from "./counts.ts";
import { hasClientsEverywhere } from "./derived-inputs.ts";
import { probe } from "./probe.ts";
import { ifAllowed, numberSettings, type Screened } from "./screening.ts";
import { type Shape, type Subject, systemAt } from "./subject.ts";
import { inputName } from "./symbols.ts";

/** Enough sizes to tell apart floors of halves, thirds, quarters, and logarithms. */
const PROBED_SIZES = [3, 4, 5, 6, 7, 8, 9, 10, 12, 13, 16, 17];
/** Probes of protocols that are driven by timers are long, so they use fewer sizes. */
const FEWER_SIZES = [3, 4, 5, 7, 10, 13];
/** Sizes at which only latencies are sampled, because counting every cost would take too long. */
const SAMPLED_SIZES = [20, 24];
const UNSEEN_SIZES = [11, 14, 15, 19, 21, 25, 28, 31];
const MAX_SWEPT_SIZE = 32;
const ATTEMPTS = 24;

const shapeWith = (settings: Subject["given"], names: readonly string[], nodes: number): Shape => ({
  ...Object.fromEntries(names.map((name) => [inputName(name), Number(settings[name])])),
  nodes,
});

/** Returns an allowed shape of the given size, with random values of the variables, or null if there is none. */
function shapeOf(
  subject: Subject,
  nodes: number,
  derived: readonly string[],
  random: RandomStream,
  works: (shape: Shape) => boolean,
): Shape | null {
  const { system, workload, variables } = subject;
  const named = hasClientsEverywhere(system, workload) ? [] : workload.clients;
  if (named.some(({ at }) => Number(/^node (\d+)$/.exec(at)?.[1] ?? 0) >= nodes)) return null;
  for (let attempt = 0; attempt < (variables.length === 0 ? 1 : ATTEMPTS); attempt++) {
    const drawn = variables.map((name) => {
      const own = Number(system.settings[name]);
      const highest = Math.max(own + 1, attempt < ATTEMPTS / 2 ? Math.min(nodes - 1, 2 * own + 4) : nodes);
      return [name, 2 + random.integer(highest - 1)] as const;
    });
    const shape = shapeWith(Object.fromEntries(drawn), variables, nodes);
    const settings = ifAllowed(() => systemAt(subject, { ...subject.at, shape }).settings);
    if (settings !== null && drawn.every(([name, value]) => settings[name] === value) && works(shape))
      return shapeWith(settings, [...derived, ...variables], nodes);
  }
  return null;
}

export interface Shapes {
  /** The screened subject, with the variables added to its points. */
  readonly screened: Screened;
  /** Identifies counts at the probed shapes. The first shape is the user's. */
  readonly finder: CountFinder;
  /** The probed shapes and a few larger ones, for choosing paths and fitting the wait. */
  readonly sampled: readonly Shape[];
  /** Shapes that only the validation uses. */
  readonly unseen: readonly Shape[];
}

/** Replaces the nearest usual sizes with the smallest and the largest of a sweep, unless their probes would be long. */
function withSwept(usual: readonly number[], swept: readonly number[]): number[] {
  const sizes = [...usual];
  for (const size of [Math.min(...swept), Math.max(...swept)]) {
    if (sizes.includes(size) || size > MAX_SWEPT_SIZE || size < 2) continue;
    const [nearest] = sizes
      .filter((one) => !swept.includes(one))
      .sort((a, b) => Math.abs(a - size) - Math.abs(b - size));
    if (nearest !== undefined) sizes[sizes.indexOf(nearest)] = size;
  }
  return sizes.sort((a, b) => a - b);
}

/**
 * @param variables the settings to vary independently of the cluster size
 * @param swept the cluster sizes of a sweep, at which the counts must be right
 */
export function shapesFor(
  screened: Screened,
  variables: readonly string[],
  swept?: readonly number[],
): Shapes {
  const subject = { ...screened.subject, variables };
  const { nodes } = subject.at.shape;
  // A protocol may accept settings with which it never replies, such as a quorum that exceeds the cluster.
  const replies = (shape: Shape): boolean => {
    const latency = screened.latency + screened.typical.costs["delay"] * shape.nodes;
    const plan = { gaps: [latency, latency], latency, waits: 6 };
    return (
      ifAllowed(() =>
        probe(subject, { ...screened.typical, shape }, plan).latencies.some(Number.isFinite),
      ) === true
    );
  };
  const shapesAt = (sizes: readonly number[], derived: readonly string[], works = replies): Shape[] => {
    const random = randomStreams(subject.seed).stream("shapes");
    return sizes.flatMap((size) =>
      size === nodes ? [] : (shapeOf(subject, size, derived, random, works) ?? []),
    );
  };
  const own = (derived: readonly string[]): Shape =>
    shapeWith(subject.system.settings, [...derived, ...variables], nodes);
  const usual = screened.behavior === "timed" ? FEWER_SIZES : PROBED_SIZES;
  const sizes = swept ? withSwept(usual, swept) : usual;
  const integers = numberSettings(subject).flatMap(([name, , { integer }]) =>
    integer && inputName(name) === name && !variables.includes(name) ? [name] : [],
  );
  // Keep a derived setting only if no short expression in the cluster size gives its value.
  const every = Array.from({ length: 38 }, (_, i) => i + 3);
  const all = [own(integers), ...shapesAt(every, integers, () => true)];
  const plain = new CountFinder([own([]), ...shapesAt(every, [], () => true)], variables);
  const derived = integers.filter((name) => {
    const { isExact, parts } = plain.find(all.map((shape) => ({ value: shape[name], error: 0 })));
    return !isExact || parts.filter(({ term }) => term !== "1").length > 1;
  });
  const shape = own(derived);
  const unseenSizes = [...UNSEEN_SIZES, ...(nodes > 20 ? [Math.ceil(1.5 * nodes)] : [])];
  const probed = [shape, ...shapesAt(sizes, derived)];
  return {
    screened: {
      ...screened,
      subject: { ...subject, at: { ...subject.at, shape } },
      typical: { ...screened.typical, shape },
    },
    finder: new CountFinder(probed, variables, swept),
    sampled: [...probed, ...shapesAt(SAMPLED_SIZES, derived)],
    unseen: shapesAt(unseenSizes, derived),
  };
}
