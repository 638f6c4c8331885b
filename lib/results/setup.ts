/** The settings that do not vary in a scenario's result, and the line that states them. */

/** A setting that has one value at all points, or at all points of one system. */
export interface FixedSetting {
  readonly name: string;
  /** The value in command-line syntax. */
  readonly text: string;
  /** The value in SI units, and its unit. Absent unless the value is a single number. */
  readonly value?: number;
  readonly unit?: string;
  /** The only system or design that has this value. Absent if all have it. */
  readonly system?: string;
  /** True for a default that follows from a testbed or a product, or that describes the plainest workload. */
  readonly isImplied?: true;
  /** True if a function of the point gives the value, so that `text` only says so. */
  readonly isComputed?: true;
  /** True if a calibration gave the value. */
  readonly isFitted?: true;
  /** True for default clients that reach their node without a delay. */
  readonly hasNoDistance?: true;
  /** True if the user gave the value. */
  readonly isStated?: true;
}

/** Returns the words in parentheses after a setting, if it has any. */
const remarkOn = ({ isFitted, hasNoDistance }: FixedSetting): string =>
  isFitted ? " (fitted)" : hasNoDistance ? " (no distance)" : "";

/** Returns the setup line, or nothing for a result that has no setup. */
export function setupNotes(setup: readonly FixedSetting[] = []): string[] {
  const parts = [...new Set(setup.map(({ system }) => system))].map((system) => {
    const pairs = setup
      .filter((one) => one.system === system)
      .map((one) => `${one.name}=${/[,;]/.test(one.text) ? `"${one.text}"` : one.text}${remarkOn(one)}`);
    return `${system === undefined ? "" : `${system}: `}${pairs.join(", ")}`;
  });
  return parts.length === 0 ? [] : [`Setup: ${parts.join("; ")}`];
}

/** Like `setupNotes`, but omits the implied defaults that all systems share. */
export const briefSetupNotes = (setup: readonly FixedSetting[] = []): string[] =>
  setupNotes(setup.filter(({ isImplied, system }) => !isImplied || system !== undefined));

/** Combines the setups of several named systems. A setting that all of them share appears once, and first. */
export function mergeSetups(setups: readonly (readonly [string, readonly FixedSetting[]])[]): FixedSetting[] {
  const isShared = (one: FixedSetting): boolean =>
    setups.every(([, own]) =>
      own.some(({ name, text, system }) => name === one.name && text === one.text && system === one.system),
    );
  return [
    ...(setups[0]?.[1].filter(isShared) ?? []),
    ...setups.flatMap(([label, own]) =>
      own
        .filter((one) => !isShared(one))
        .map((one) => ({ ...one, system: [label, one.system ?? []].flat().join(", ") })),
    ),
  ];
}
