/** Finds the nodes that a list of backup names stands for, as in PostgreSQL's `synchronous_standby_names`. */
import { DomainError } from "../../../core/errors.ts";
import { numberedNames } from "../../../core/spec/real-sites.ts";
import type { SystemFacts } from "../../../simulation/system-facts.ts";

/** Matches a name that states a backup's number, such as `2`, `s2`, or `pg-standby-2`. */
const NUMBERED = /^(?:s|.*(?:standby|replica|slave|secondary|follower|backup))?[-_ ]?0*([1-9]\d*)$/i;

/** The settings that choose the backups. */
interface Choice {
  readonly backups: string;
  readonly candidates: number;
  readonly acks: number;
  readonly initialLeader: number;
}

export interface NamedBackup {
  readonly name: string;
  /** Position among the backups, starting from 1. */
  readonly number: number;
  /** True if the name states neither the number nor the site. */
  readonly isGuess: boolean;
}

/** Returns the number that a name states, or 0. */
export const statedNumber = (name: string): number => Number(NUMBERED.exec(name)?.[1] ?? 0);

/** Returns the node of a backup. The numbers of the backups skip the initial primary. */
export const nodeOfBackup = (number: number, primary: number): number =>
  number > primary ? number : number - 1;

const plain = (name: string): string => name.toLowerCase().replace(/[-_ ]/g, "");

/**
 * Assigns a backup to each name, in this order of preference:
 * 1. the backup whose number or site the name states; if it does not exist, the name is left out
 * 2. the backup whose number ends the name, if all remaining names have such a backup
 * 3. the lowest-numbered free backup
 *
 * @param sites the name of each node's site
 */
export function namedBackups(
  names: readonly string[],
  sites: readonly string[],
  primary: number,
): NamedBackup[] {
  const free = new Set(sites.slice(1).map((_, i) => i + 1));
  const found = new Map<string, NamedBackup>();
  const take = (name: string, number: number | undefined, isGuess: boolean): void => {
    if (number !== undefined && free.delete(number)) found.set(name, { name, number, isGuess });
  };
  const unique = [...new Set(names)].filter((name) => name !== "*");
  const servers = numberedNames(sites);
  const inSite = (name: string): number | undefined =>
    [...free].find((number) =>
      [sites, servers].some((all) => plain(all[nodeOfBackup(number, primary)]) === plain(name)),
    );
  for (const name of unique)
    take(name, /^\d+$/.test(name) ? Number(name) : (inSite(name) ?? statedNumber(name)), false);
  const others = unique.filter((name) => !found.has(name) && statedNumber(name) === 0);
  const endings = others.map((name) => Number(/\d+$/.exec(name)?.[0]));
  const allFit = new Set(endings.filter((number) => free.has(number))).size === others.length;
  for (const [i, name] of others.entries()) take(name, allFit ? endings[i] : [...free][0], true);
  return unique.flatMap((name) => found.get(name) ?? []);
}

/** Replaces the names in `backups` by numbers, and limits `candidates` to them unless the list has a `*`. */
export function deriveBackups(
  { backups, candidates, acks, initialLeader }: Choice,
  { nodes, sites = Array(nodes).fill("") }: SystemFacts,
): Pick<Choice, "backups" | "candidates"> {
  const names = backups.split(",").map((name) => name.trim());
  if (names[0] === "*") return { backups: "*", candidates };
  const numbers = namedBackups(names, sites, initialLeader).map(({ number }) => number);
  if (names.includes("*")) return { backups: [...numbers, "*"].join(), candidates };
  if (numbers.length < acks)
    throw new DomainError(
      `primary-backup: backups must name at least ${acks} of the ${nodes - 1} backups, got ${backups}`,
    );
  return { backups: numbers.join(), candidates: candidates || numbers.length };
}

const orders = new WeakMap<object, readonly number[]>();

/** Returns all nodes in order of priority, starting with those in `backups`. */
export function priorityOrder(settings: Choice, nodes: number): readonly number[] {
  const known = orders.get(settings);
  if (known?.length === nodes) return known;
  const numbers = settings.backups.split(",").filter((name) => name !== "*");
  const named = numbers.map((number) => nodeOfBackup(Number(number), settings.initialLeader));
  const order = [...new Set([...named, ...Array(nodes).keys()])];
  orders.set(settings, order);
  return order;
}
