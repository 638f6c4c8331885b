/** Writes counts and lists in sentences. */

/** Writes a count with its noun, which must have a regular plural. */
export const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? "" : "s"}`;

/** Joins items as in "a, b, and c". */
export const listed = (items: Iterable<string>): string => new Intl.ListFormat("en-US").format(items);

/** Whether a file name has an extension such as `.json`, in any case. */
export const hasExtension = (name: string, extension: string): boolean =>
  name.toLowerCase().endsWith(extension);
