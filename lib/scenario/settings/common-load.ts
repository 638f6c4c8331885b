/** Chooses one default workload for the systems of a comparison, whose own defaults may differ. */
import { only, type Settings } from "../../core/settings/setting-texts.ts";
import { LOAD_SETTINGS } from "../../core/settings/shared/load.ts";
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

/** Returns the lowest default rate, the most keys, and one kind of request, wherever the contenders' defaults differ. */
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
  return { ...chosen("rate", Math.min), ...chosen("keys", Math.max), ...requestsOf(contenders, defaults) };
}

/** Returns the clients and the keys of a system whose swept settings would otherwise change them between points. */
export function sweptLoad({ protocol, stated }: Contender, swept: readonly string[]): Settings {
  const spreading = only(SPREADING, swept);
  if (Object.keys(spreading).length === 0) return {};
  const { clients, keys } = sharedSettingsOf(protocol, { ...stated, ...spreading });
  return {
    ...(clients !== undefined && { clients: String(clients) }),
    ...(keys !== undefined && { keys: String(keys) }),
  };
}
