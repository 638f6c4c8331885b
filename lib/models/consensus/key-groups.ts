/** Key popularity in the form that the models use: groups of equally popular keys. */
import { checkNames, DomainError, show } from "../../core/errors.ts";
import { hottestShare, type PopularitySpec } from "../../core/random/key-popularity.ts";
import { checkNumber } from "../../core/settings/parameters.ts";
import type { StructuredInput } from "../../formula/model.ts";

/** A group of `keys` equally popular keys that together receive a fraction `share` of the operations. */
export interface KeyGroup {
  readonly share: number;
  readonly keys: number;
}

/** Tolerance for the sum of the fractions, which users type as rounded decimals. */
const SHARE_SUM_TOLERANCE = 1e-6;
/**
 * With Zipf popularity, this many of the most popular keys each form a group of their own. The remaining keys
 * are grouped by rank. A group that starts at rank r ends at about rank 1.5r.
 */
const UNGROUPED_KEYS = 16;

export const keyGroups: StructuredInput<readonly KeyGroup[], readonly KeyGroup[]> = {
  kind: "structured",
  type: "keys",
  tex: "\\mathcal{K}",
  meaning: "groups of equally popular keys, each with its fraction of operations and its number of keys",
  unit: "1, 1",
  read(where, given) {
    if (!Array.isArray(given) || given.length === 0)
      throw new DomainError(`${where} must be a non-empty list of key groups, got ${show(given)}`);
    const groups = given.map((group: KeyGroup, i): KeyGroup => {
      const at = `${where}[${i}]`;
      checkNames(at, "field", Object.keys(group), ["share", "keys"]);
      const share = { dimension: "one", min: 0, max: 1, meaning: "share" } as const;
      const keys = { dimension: "one", integer: true, min: 1, meaning: "number of keys" } as const;
      return {
        share: checkNumber(at, "share", group.share, share),
        keys: checkNumber(at, "keys", group.keys, keys),
      };
    });
    const sum = groups.reduce((all, { share }) => all + share, 0);
    if (Math.abs(sum - 1) > SHARE_SUM_TOLERANCE)
      throw new DomainError(`${where} must have shares that add up to 1, got ${sum}`);
    return groups;
  },
};

/**
 * Converts a workload's key popularity to groups of equally popular keys.
 *
 * @throws DomainError for a moving hot spot or for scans
 */
export function keyGroupsOf(where: string, keys: number, popularity?: PopularitySpec): KeyGroup[] {
  if (popularity === undefined) return [{ share: 1, keys }];
  if (popularity.kind === "uniform") return [{ share: 1, keys: popularity.keys }];
  if (popularity.kind === "hot") {
    const { share, hotKeys } = popularity;
    const cold = popularity.keys - hotKeys;
    return cold === 0
      ? [{ share: 1, keys: hotKeys }]
      : [
          { share, keys: hotKeys },
          { share: 1 - share, keys: cold },
        ].filter((group) => group.share > 0);
  }
  if (popularity.kind !== "zipf")
    throw new DomainError(`${where}: popularity must be uniform, zipf, or hot, got ${show(popularity.kind)}`);
  const groups: KeyGroup[] = [];
  for (let first = 0, before = 0; first < popularity.keys;) {
    const end = Math.min(popularity.keys, first < UNGROUPED_KEYS ? first + 1 : first + (first >> 1));
    const upTo = hottestShare(popularity, end);
    groups.push({ share: upTo - before, keys: end - first });
    first = end;
    before = upTo;
  }
  return groups;
}
