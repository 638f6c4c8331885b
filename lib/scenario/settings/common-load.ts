/** Chooses one default workload for the systems of a comparison, whose own defaults may differ. */
import { only, type Settings } from "../../core/settings/setting-texts.ts";
import { LOAD_SETTINGS, NEAR_EVERY_NODE, NEAR_LEADER } from "../../core/settings/shared/load.ts";
import { parseQuantity } from "../../core/units.ts";
import { SPREADING } from "../../protocols/usual-load.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { sharedSettingsOf, type UsualSettings } from "../../simulation/shared-settings.ts";

/** A system of a comparison, with the settings that the user stated for it. */
export interface Contender {
  readonly protocol: AnyProtocol;
  readonly stated: Settings;
}

const takesTransactions = ({ protocol: { calls } }: Contender): boolean =>
  calls === true || (Array.isArray(calls) && calls.includes("transaction"));

/** Returns the default kind of request: the first contender's transactions if all take them, or else writes. */
function requestsOf(contenders: readonly Contender[], defaults: readonly UsualSettings[]): Settings {
  const kindOf = ({ transactionSize = "none", readShare = 0 }: UsualSettings): Settings => ({
    transactionSize: String(transactionSize),
    readShare: String(readShare),
  });
  if (new Set(defaults.map((usual) => JSON.stringify(kindOf(usual)))).size === 1) return {};
  const transactional = defaults.find(({ transactionSize }) => transactionSize !== undefined);
  return kindOf(transactional !== undefined && contenders.every(takesTransactions) ? transactional : {});
}

/** Returns clients near every node if only some contenders have them, so that a leader also pays for the way to it. */
function clientsOf(defaults: readonly UsualSettings[]): Settings {
  const places = new Set(defaults.map(({ clients = NEAR_LEADER }) => clients));
  return places.has(NEAR_EVERY_NODE) && places.has(NEAR_LEADER) ? { clients: NEAR_EVERY_NODE } : {};
}

/** Returns the lowest default rate, the most keys, one kind of request, and one set of clients, where defaults differ. */
export function commonLoad(all: readonly Contender[]): Settings {
  const usualOf = ({ protocol, stated }: Contender): UsualSettings => sharedSettingsOf(protocol, stated);
  const contenders = all.filter((one) => usualOf(one).clients !== "none");
  const defaults = contenders.map(usualOf);
  if (defaults.length < 2) return {};
  const chosen = (key: "rate" | "keys", choose: (...values: number[]) => number): Settings => {
    const { default: usual, dimension } = LOAD_SETTINGS[key];
    const texts = defaults.map((one) => String(one[key] ?? usual));
    const values = texts.map((text) => parseQuantity(`defaults: ${key}`, text, dimension));
    return new Set(values).size === 1 ? {} : { [key]: texts[values.indexOf(choose(...values))] };
  };
  return {
    ...chosen("rate", Math.min),
    ...chosen("keys", Math.max),
    ...clientsOf(defaults),
    ...requestsOf(contenders, defaults),
  };
}

/** Returns the default workload of `own` in a sweep: the same at every point, and the same as that of its `rivals`. */
export function sweptLoad(own: Contender, rivals: readonly Contender[], swept: readonly string[]): Settings {
  const spreading = only(SPREADING, swept);
  const spread = ({ protocol, stated }: Contender): Contender => ({
    protocol,
    stated: { ...stated, ...spreading },
  });
  if (Object.keys(spreading).length === 0) return commonLoad(rivals);
  const { clients, keys } = sharedSettingsOf(own.protocol, spread(own).stated);
  return {
    ...(clients !== undefined && { clients: String(clients) }),
    ...(keys !== undefined && { keys: String(keys) }),
    ...commonLoad(rivals.map(spread)),
  };
}
