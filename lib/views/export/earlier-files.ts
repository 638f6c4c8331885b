/** Decides what becomes of the files that earlier exports left in a folder. */
import { readdirSync, rmdirSync } from "node:fs";
import { join } from "node:path";
import { isTaken } from "../../files/copy.ts";
import { type Author, checksumBeforeReading, FIGURES, type OutputFolder } from "../../files/output-folder.ts";
import { attempt, checksumOf, readWritten } from "../../files/written-files.ts";

/** The file that records, among other things, whether a folder's result is complete. */
export const PROVENANCE = "provenance.json";
/** The subfolder for an incomplete result, if the folder holds a complete one. */
export const UNFINISHED = "unfinished";

const DATA_FILE =
  /^(?:rows(?:-measured)?\.(?:csv|parquet|json)|(?:columns|result)\.json|(?:table|numbers|equations)\.tex|report\.html)$/;
const CHART_FILE = /\.(?:svg|png|pdf|caption\.t(?:ex|xt)|method\.txt)$/;
/** Matches the paths that an export may write, so that an edited list cannot point outside the folder. */
const EXPORTED_PATH = /^(?:unfinished\/)?(?:figures\/)?\w[\w.-]*$/;

/** Lists the files of a folder that could show a result, judged by their names alone. */
function resultFilesIn(folder: string): string[] {
  const inside = (prefix: string): string[] =>
    (attempt(() => readdirSync(join(folder, prefix))) ?? []).map((name) => prefix + name);
  return ["", `${UNFINISHED}/`].flatMap((prefix) => [
    ...inside(prefix).filter((name) => DATA_FILE.test(name.slice(prefix.length))),
    ...[...inside(prefix), ...inside(`${prefix}${FIGURES}/`)].filter(
      (name) => CHART_FILE.test(name) && (name.includes(`${FIGURES}/`) || !prefix),
    ),
  ]);
}

/** The files that an export removed or left behind, by their paths in the folder. */
export interface Leftovers {
  readonly removed: readonly string[];
  /** Files that an export of another result wrote. */
  readonly stale: readonly string[];
  /** Files that may show another result. No export is known to have written them. */
  readonly doubtful: readonly string[];
}

/** The state of a folder before an export changes it. */
export class EarlierFiles {
  readonly #folder: OutputFolder;
  readonly #author: Author;
  /** Whether an export that left no usable record wrote to the folder last. */
  readonly #hasUnlistedExport: boolean;
  /** Whether the folder's list shows an export of this result. */
  readonly #isRepeated: boolean;
  /** Whether the folder has the data files of another result. */
  readonly hasOtherData: boolean;

  constructor(folder: OutputFolder, author: Author) {
    this.#folder = folder;
    this.#author = author;
    const records = readWritten(folder.path);
    const provenance = join(folder.path, PROVENANCE);
    this.#hasUnlistedExport =
      isTaken(provenance) && checksumBeforeReading(provenance) !== records?.get(PROVENANCE)?.checksum;
    this.#isRepeated = [...(records?.values() ?? [])].some(({ result }) => result === author.result);
    this.hasOtherData =
      isTaken(provenance) &&
      resultFilesIn(folder.path).some(
        (name) => DATA_FILE.test(name) && records?.get(name)?.result !== author.result,
      );
  }

  /**
   * Removes the unedited files that an earlier full export wrote, if allowed, and finds the others.
   *
   * @param written the names of the new files
   * @param replaces whether the new files are a full export, and all of them are in place
   */
  settle(written: readonly string[], replaces: boolean): Leftovers {
    const { path } = this.#folder;
    const { result, fullExport } = this.#author;
    const removed: string[] = [];
    const stale: string[] = [];
    const doubtful: string[] = [];
    this.#folder.update((records) => {
      const others = resultFilesIn(path).filter((name) => !written.includes(name));
      for (const name of this.#hasUnlistedExport ? others : [])
        if (records.get(name)?.checksum !== checksumOf(join(path, name)))
          records.set(name, { checksum: null });
      for (const [name, record] of records) {
        const file = join(path, name);
        const isEarlier = isTaken(file) && !written.includes(name) && record.result !== undefined;
        const isReplaced =
          isEarlier && replaces && record.fullExport === fullExport && EXPORTED_PATH.test(name);
        if (isReplaced) attempt(() => this.#folder.remove(name, record));
        if (!isTaken(file)) records.delete(name);
        if (isEarlier && !isTaken(file)) removed.push(name);
        else if (isEarlier && record.result !== result) stale.push(name);
      }
      for (const name of others.filter((other) => !removed.includes(other))) {
        const record = records.get(name);
        if (record?.checksum === null || (record?.result === undefined && !this.#isRepeated))
          doubtful.push(name);
      }
    });
    if (removed.some((name) => name.startsWith(`${UNFINISHED}/`)))
      for (const empty of [join(UNFINISHED, FIGURES), UNFINISHED])
        attempt(() => rmdirSync(join(path, empty)));
    return { removed, stale, doubtful };
  }
}
