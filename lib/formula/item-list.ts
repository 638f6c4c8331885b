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
