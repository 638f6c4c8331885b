/** The facts about a system that scenarios, studies, and pages read. Protocols and simulations both supply them. */
import { SHARED_KEYS, sharedKeysWhere } from "../core/settings/shared-settings.ts";
import type { QuantityInfos } from "./processes/model.ts";
import type { AnyProtocol } from "./protocol.ts";

type Texts = Readonly<Record<string, string>>;

export interface SystemProfile {
  /** False if it has no network and no machines. */
  readonly hasNodes: boolean;
  /** False if it takes no requests, and its runs end by themselves or after a duration. */
  readonly hasArrivals: boolean;
  /** True if time is counted in rounds, not in seconds. */
  readonly hasRounds: boolean;
  /** The quantities that are known beforehand. Runs may report more. */
  readonly quantities: QuantityInfos;
  /** The quantity that every answer is about by default. Absent if that is the latency or follows from the workload. */
  readonly main?: string | undefined;
  /** The shared settings that apply. */
  readonly sharedKeys: readonly string[];
  /** The names of shared settings that may mean its own settings instead. */
  readonly shadowable: readonly string[];
  /** The settings that every setup line states, and the shared ones that it declares. */
  readonly decisive: readonly string[];
  readonly declared: readonly string[];
  /** Returns the declared shared settings as on the command line. They may depend on the given settings. */
  declaredTexts(given: Readonly<Record<string, unknown>>): Texts;
  /** The own settings whose defaults are distributions, which a parameter cannot hold. */
  readonly ownDefaults: Texts;
  /** The defaults that no testbed replaces, and those that apply under any fault. */
  readonly fixedDefaults: readonly string[];
  readonly faultDefaults: Texts;
  /** Whether it has message handlers that a user wrote, which drivers check for common mistakes. */
  readonly hasUserHandlers: boolean;
  /** How advice refers to the user's code. */
  readonly words: Readonly<Record<"random" | "time" | "state", string>>;
}

const SHIPPED: SystemProfile = {
  hasNodes: true,
  hasArrivals: true,
  hasRounds: false,
  quantities: {},
  sharedKeys: SHARED_KEYS,
  shadowable: sharedKeysWhere((row) => row.shadowable),
  decisive: [],
  declared: [],
  declaredTexts: () => ({}),
  ownDefaults: {},
  fixedDefaults: [],
  faultDefaults: {},
  hasUserHandlers: false,
  words: { random: "context.random", time: "context.localTime()", state: "in the nodes" },
};
const OF_USER: SystemProfile = { ...SHIPPED, hasUserHandlers: true };

/** @param protocol may be unknown, as for an older stored result */
export const profileOf = (protocol: AnyProtocol | undefined): SystemProfile =>
  protocol?.profile ?? (protocol?.isUserDefined ? OF_USER : SHIPPED);

/** Returns a system's main quantity if that consists of samples of a time, as a latency does. */
export function mainTimeOf(protocol: AnyProtocol | undefined): string | undefined {
  const { main = "", quantities } = profileOf(protocol);
  return quantities[main]?.kind === "sample" && quantities[main].dimension === "time" ? main : undefined;
}

/** The key under which a system's settings hold the value of a shared setting. */
export const sharedValueKey = (key: string): string => `shared ${key}`;

/** The settings for the length of a run that a system may carry, so that every analysis keeps to them. */
export const LENGTH_KEYS: readonly string[] = ["duration", "operations", "warmUp"];

/** Adds the run lengths that a system carries to some options, unless those state others. */
export function withOwnLengths<Options extends object>(
  options: Options,
  { settings }: { readonly settings: Readonly<Record<string, unknown>> },
): Options {
  const has = (key: string): boolean => Reflect.get(options, key) !== undefined;
  const isFixed = ["duration", "operations", "horizon"].some(has);
  const keys = LENGTH_KEYS.filter(
    (key) => sharedValueKey(key) in settings && !(key === "warmUp" ? has(key) : isFixed),
  );
  return { ...options, ...Object.fromEntries(keys.map((key) => [key, settings[sharedValueKey(key)]])) };
}
