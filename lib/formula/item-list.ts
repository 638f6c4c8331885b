/** The lists that a derived formula adds up, as plain data. */

/** An expression as plain text and as LaTeX. */
export interface Written {
  readonly text: string;
  readonly latex: string;
}

/** One step of a request, one kind of a role's work, or one of its demands. */
export interface ItemRow extends Written {
  readonly label: string;
}

export interface ItemSection {
  /** Such as "Steps of a write", or "Work of the leader per write". */
  readonly title: string;
  readonly rows: readonly ItemRow[];
  /** True for the steps at other costs, and for the work of a role that is not the busiest. A summary leaves them out. */
  readonly isDetail?: boolean;
}

export interface ItemList {
  readonly sections: readonly ItemSection[];
  /** The named counts and shares of the rows, each with its meaning as the label. */
  readonly counts: readonly ItemRow[];
  /** The other symbols of the rows, each with its meaning as the label. Absent if the formulas explain them. */
  readonly symbols?: readonly ItemRow[];
  /** Sentences about the condition under which the list holds, and the sizes at which it was confirmed. */
  readonly notes: readonly string[];
}

export const wordsIn = (formulas: readonly Pick<Written, "text">[]): Set<string> =>
  new Set(formulas.flatMap(({ text }) => text.match(/\p{L}[\p{L}\d_]*/gu) ?? []));

/** Returns the name that an equation defines. */
export const nameOf = ({ text }: Written): string => text.split(" ")[0];

/** Returns the definitions that some formulas need. Each uses only earlier ones. */
export function usedNames(formulas: readonly Written[], definitions: readonly ItemRow[] = []): ItemRow[] {
  const needed: ItemRow[] = [];
  for (const one of definitions.toReversed())
    if (wordsIn([...formulas, ...needed]).has(nameOf(one))) needed.unshift(one);
  return needed;
}
