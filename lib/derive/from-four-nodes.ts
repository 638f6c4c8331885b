/** Shortens load formulas in which three nodes are a special case, such as a chain without a middle server. */
import { type Count, CountFinder } from "./counts.ts";
import { mapValues } from "./forms.ts";
import type { Load, RoleLoad } from "./load.ts";
import type { RequestKind, Structure } from "./structure.ts";

/** This term is 2 for three nodes, and 3 for any larger cluster. */
const SPECIAL_TERM = "min(nodes - 1, 3)";

/**
 * Returns the structure with its loads as they are from four nodes on. Returns null if they have no such special
 * case, or if the user's cluster has three nodes.
 */
export function fromFourNodes(structure: Structure): Structure | null {
  const { screened, write, read } = structure;
  const isSpecial = ({ parts }: Count): boolean => parts.some(({ term }) => term === SPECIAL_TERM);
  const counts = write.saturated.roles.flatMap(({ busy }) =>
    Object.values(busy).flatMap(Object.values<Count>),
  );
  if (screened.subject.at.shape.nodes < 4 || !counts.some(isSpecial)) return null;
  const shapes = structure.finder.shapes.filter(({ nodes }) => nodes >= 4);
  const finder = new CountFinder(shapes, screened.subject.variables);
  const simplified = (count: Count): Count =>
    isSpecial(count) && count.isExact
      ? finder.find(
          shapes.map((shape) => ({ value: finder.at(count, shape), error: 0 })),
          1 / screened.subject.header,
        )
      : count;
  const loadOf = ({ messages, roles }: Load): Load => ({
    messages: simplified(messages),
    roles: roles.map((role) => ({
      ...role,
      busy: mapValues(role.busy, (form) => mapValues(form, simplified)) as RoleLoad["busy"],
      syncs: simplified(role.syncs),
    })),
  });
  const kindOf = (kind: RequestKind): RequestKind => {
    const saturated = loadOf(kind.saturated);
    return {
      ...kind,
      saturated,
      alone: kind.alone === kind.saturated ? saturated : kind.alone && loadOf(kind.alone),
    };
  };
  return { ...structure, finder, write: kindOf(write), read: read && kindOf(read) };
}
