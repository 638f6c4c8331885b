/** Types of the messages exchanged between the workbench's pages, their workers, and the server. */

import type { SpaceTime } from "../core/trace.ts";
import type { Dimension } from "../core/units.ts";
import type { Warning } from "../core/warning.ts";
import type { Verdict } from "../statistics/verdict.ts";

/** The name of the script in `systems/` that lists all systems. A system's name cannot contain a dot. */
export const SYSTEM_LIST = "all.systems";
/** The global function that a script in `systems/` calls with its name and its content. */
export const LOADED_CALLBACK = "protolabLoaded";
/** The heading under which a user's own protocols are listed. */
export const OWN_TOPIC = "Your protocols";

/** A fault in the message animation. Times are in seconds from the start of the run. */
export interface AnimationFault {
  /** The node that crashes, or the two endpoints of the link that is cut. */
  readonly what: number | readonly [number, number];
  readonly at: number;
  /** The time of recovery, or null if the fault is permanent. */
  readonly until: number | null;
}

/** A node's state, from `time` until the node's next snapshot. */
export interface NodeSnapshot {
  readonly time: number;
  /** The protocol's summary of the node, one fact per entry, such as `leader of term 2`. */
  readonly facts: readonly string[];
  /** The number of jobs in the protocol's own queues at this node. */
  readonly queued: number;
  /** The running timers, with the times at which they were set and are due. */
  readonly timers: readonly { readonly name: string; readonly from: number; readonly to: number }[];
}

/** A recorded run for the message animation. */
export interface Motion {
  readonly trace: SpaceTime;
  /** For each node, its snapshots in time order. Empty for systems that are too large to draw in detail. */
  readonly nodes: readonly (readonly NodeSnapshot[])[];
  readonly faults: readonly AnimationFault[];
  /** The times at which operations succeeded, in ascending order. */
  readonly served: readonly number[];
  /** Present if the system does not recover from the faults: the seconds for which its operations were seen to fail. */
  readonly failsFor?: number;
  /** The typical latency of a request, in seconds. It sets the pace if messages take no time. */
  readonly latency: number;
}

/** The simulated and predicted metric at one point of the chart, in SI units. */
export interface ExploredPoint {
  readonly warnings?: readonly Warning[];
  /** The index of the point's line in `variantsOf`. */
  readonly variant: number;
  /** The request rate or the node count. */
  readonly x: number;
  readonly dimension: Dimension;
  /** Whether the point comes from a short first run, and will be replaced. */
  readonly isPreview: boolean;
  /** The estimate and its confidence interval, or null if the system is overloaded or gave no value. */
  readonly simulated: { readonly mean: number; readonly low: number; readonly high: number } | null;
  readonly model: number | null;
  readonly error: number | null;
  readonly verdict: Verdict | null;
}

/**
 * The parameters of the run that the Explore page simulates to chart latency around a crash. A notebook
 * generated from the page reuses them. Units are seconds and operations per second.
 */
export interface CrashRun {
  readonly seconds: number;
  readonly rate: number;
  readonly lasts: number;
  /** How long a client waits before retrying at the next node, or null if clients do not retry. */
  readonly retry: number | null;
}

/** The inputs for generating a notebook from Explore. */
export interface ExploredStudy {
  readonly state: string;
  /** The rates that the page simulated, in operations per second. */
  readonly rates: readonly number[];
  /** The same for each further line of the chart. */
  readonly others?: readonly (readonly number[])[];
  /** The parameters of the simulated run with a crash, or null if the page shows no such run. */
  readonly crash: CrashRun | null;
}

/** A chart of latency over simulated time around a crash. */
export interface TimeLine {
  readonly run: CrashRun;
  readonly svg: string;
  /** The time of the crash, in seconds. */
  readonly at: number;
  /**
   * The edges of the plot area, as fractions of the chart's width (`left`, `right`) and in seconds (`from`,
   * `to`).
   */
  readonly plot: {
    readonly left: number;
    readonly right: number;
    readonly from: number;
    readonly to: number;
  };
  /** The latency of the slowest successful operation, in seconds, or null if none succeeded. */
  readonly worst: number | null;
  /** The number of operations that were sent, that timed out, and that were rejected. */
  readonly operations: { readonly sent: number; readonly timedOut: number; readonly rejected: number };
  /** Seconds from the crash until a new leader served requests, or null if no new leader did. */
  readonly successor: number | null;
}

/** The result of a retry storm run, in which all servers pause briefly. */
export interface Storm {
  readonly svg: string;
  /**
   * The model's prediction of the lowest load at which retries keep the system overloaded, as a fraction of
   * capacity.
   */
  readonly threshold: number;
  /**
   * Seconds from the start of the pause until the service recovered, or Infinity if it did not recover in
   * this run.
   */
  readonly recovered: number;
  /** The duration of the pause (`stop`) and of the whole run (`seconds`), both in seconds. */
  readonly stop: number;
  readonly seconds: number;
}

/**
 * A request to the Explore page's worker. A new `curve`, `simulate`, or `size` request cancels the previous
 * request of the same kind.
 */
export type Question =
  | {
      readonly ask: "curve";
      readonly id: number;
      readonly state: string;
      readonly width: number;
      /**
       * Whether to approximate the curve from a few points, which is fast enough to redraw while the user
       * drags a slider.
       */
      readonly sketch: boolean;
    }
  | {
      readonly ask: "draw";
      readonly id: number;
      readonly points: readonly ExploredPoint[];
      readonly width: number;
      readonly titled: boolean;
    }
  /**
   * Starts a simulation of the page's settings (`state`). If `state` is null, the request only cancels the
   * current simulation.
   */
  | { readonly ask: "simulate"; readonly id: number; readonly state: string | null }
  /** Records the messages of a run with the given faults. */
  | {
      readonly ask: "motion";
      readonly id: number;
      readonly state: string;
      /** Null selects the crash in `state`, if there is one. */
      readonly faults: readonly AnimationFault[] | null;
    }
  /** Generates the contents of a notebook file. */
  | { readonly ask: "notebook"; readonly id: number; readonly study: ExploredStudy }
  /** Finds the smallest system that meets the performance target in the page's settings (`state`). */
  | { readonly ask: "size"; readonly id: number; readonly state: string; readonly width: number }
  | {
      readonly ask: "timeLine" | "storm";
      readonly id: number;
      readonly state: string;
      readonly width: number;
    }
  | {
      readonly ask: "messages";
      readonly id: number;
      readonly state: string;
      readonly rate: number;
      readonly width: number;
    };

/** The points that will be simulated. */
export interface PlannedPoints {
  /** The rates or node counts of each line. */
  readonly steps: readonly (readonly number[])[];
  /** Whether a line ends at its first overloaded rate, so that its rates are known only afterward. */
  readonly isSearch: boolean;
}

export type Answer =
  | ({ readonly is: "rates"; readonly id: number } & PlannedPoints)
  /** The first and the last position of each slider that the other settings allow, by the slider's name. */
  | {
      readonly is: "ranges";
      readonly id: number;
      readonly ranges: Readonly<Record<string, readonly [number, number]>>;
    }
  /** `noModel` explains why the current values have no curve. It is null if any line has one. */
  | { readonly is: "curve"; readonly id: number; readonly svg: string; readonly noModel: string | null }
  /** The chart of the sizing section. It is sent before the search and again after it. */
  | { readonly is: "sizeChart"; readonly id: number; readonly svg: string }
  | { readonly is: "drawn"; readonly id: number; readonly svg: string; readonly titled: boolean }
  | { readonly is: "point"; readonly id: number; readonly point: ExploredPoint }
  | { readonly is: "done"; readonly id: number }
  | {
      readonly is: "sized";
      readonly id: number;
      readonly headline: string;
      readonly reasons: readonly string[];
    }
  | { readonly is: "timeLine"; readonly id: number; readonly line: TimeLine }
  | { readonly is: "storm"; readonly id: number; readonly storm: Storm }
  | { readonly is: "messages"; readonly id: number; readonly svg: string }
  | { readonly is: "motion"; readonly id: number; readonly motion: Motion }
  | { readonly is: "notebook"; readonly id: number; readonly text: string }
  | { readonly is: "wrong"; readonly id: number; readonly message: string };

/** A story's card on a home page. */
export interface StoryCard {
  readonly question: string;
  /** The query string that opens the story in Explore. */
  readonly query: string;
  /** A small version of the story's main chart, as a data URL. */
  readonly picture: string;
}

/**
 * A request from a notebook app (a notebook shown as a page with sliders) to the worker that runs its cells.
 */
export type CellRequest =
  /** Runs a cell. `given` holds the parameter values as source code. */
  { readonly run: string; readonly given: Readonly<Record<string, string>> } | { readonly stop: true };

export type CellReply =
  | { readonly cell: string; readonly html: string }
  /** The cell has ended. `error` is the message of its failure. */
  | { readonly cell: string; readonly ended: boolean; readonly error?: string };

/** A notebook in the list on the Home page. */
export interface ListedNotebook {
  /** The path relative to the user's folder or, if `shipped` is true, to Protolab's own notebooks. */
  readonly path: string;
  /** Whether the notebook ships with Protolab and is outside the user's folder. Opening it makes a copy. */
  readonly shipped: boolean;
  /** The notebook's first heading. */
  readonly title: string;
  /** The start of the notebook's first paragraph. If the notebook cannot be read, this is the error message. */
  readonly answer: string;
  /** The notebook's key chart as a data URL, if it has one. */
  readonly picture?: string | undefined;
  /** The heading under which the notebook is listed. */
  readonly topic: string;
  readonly broken: boolean;
}

/**
 * Fingerprints of the files that cells have read, keyed by path. A fingerprint changes when the file does.
 */
export type FileStates = Readonly<Record<string, string>>;

/** A code cell with its current source. */
export interface WrittenCode {
  readonly id: string;
  readonly source: string;
}

/** A cell that has run, with the fingerprints that its input files had at the time. */
export interface RanCode extends WrittenCode {
  readonly files?: FileStates | undefined;
  /** Whether the cell succeeded. If it failed, its variables count as undefined. */
  readonly ok?: boolean | undefined;
}

/** Cells for a kernel's queue. */
export interface RunRequest {
  readonly cells: readonly WrittenCode[];
  /** The ids of cells that are already queued, and must succeed first. */
  readonly needs?: readonly string[];
  /** The id of the page whose recovery copy gets the outputs. */
  readonly page?: string | undefined;
}

/** The way a request ended. `cell` is the id of the cell that failed. */
export type RunOutcome =
  | { readonly is: "done"; readonly skipped?: true }
  | { readonly is: "stopped" }
  | { readonly is: "failed"; readonly cell: string };

/** The outputs of a run, together with the code that made them. */
export interface CellResult {
  readonly source: string;
  readonly count: number | null;
  /** The outputs as JSON text, which keeps the formatting of their numbers. */
  readonly outputs: string;
  /** A hash of the count and the outputs. */
  readonly fingerprint: string;
  /** The fingerprints that the cell's input files had when it ran. */
  readonly files: FileStates;
  /** Whether the run wrote a file. */
  readonly writes: boolean;
  /** True if the result comes from a kernel, and not from a file. */
  readonly isNew?: true;
}

/** A whole cell, as a page holds it and sends it back. */
export interface WrittenCell {
  readonly id: string;
  readonly type: "code" | "markdown" | "raw";
  readonly source: string;
  /** Absent if the cell has not run. */
  readonly result?: CellResult | undefined;
  /** Whether the outputs predate a change to this cell or its dependencies. */
  readonly outOfDate?: boolean;
  /** Defaults to the tags in `rest`. */
  readonly tags?: readonly string[];
  /** The images that a text cell embeds, by name. */
  readonly attachments?: Readonly<Record<string, object>> | undefined;
  /** The cell's metadata and any unknown fields, as JSON text. */
  readonly rest?: string | undefined;
}

/** A whole notebook, as a page sends it to be saved. */
export interface WrittenNotebook {
  /** Everything but the cells, as JSON text. An empty string stands for that of a new notebook. */
  readonly head: string;
  readonly cells: readonly WrittenCell[];
  /** The hash of the file as the page last saw it, or null to replace any file. */
  readonly seen: string | null;
}

export interface SavedNotebook {
  /** The new hash of the file. */
  readonly seen: string;
  /** The path of the copy of a replaced file, relative to the notebook's folder. */
  readonly backup?: string | undefined;
}

/** A recovery copy of a notebook. */
export interface ListedCopy {
  /** The id of the page whose work it holds. */
  readonly page: string;
  /** The time of its last change, in milliseconds since 1970. */
  readonly time: number;
  /** True if the copy is the present file with other outputs. */
  readonly hasOnlyOutputs?: boolean;
}

/** A code cell of a notebook app. */
export interface AppCell extends WrittenCode {
  /** Whether this cell declares the parameters that the sliders control. */
  readonly isParameters: boolean;
  readonly hasRun: boolean;
  /** True if its last run wrote a file. */
  readonly writes?: true;
  readonly outOfDate: boolean;
  readonly files: FileStates;
}

/** The data embedded in the page of a notebook app. */
export interface AppData {
  readonly cells: readonly AppCell[];
  /** The current fingerprints of all files that the cells have read. */
  readonly files: FileStates;
  /** The shell command that opens the notebook in the workbench. */
  readonly command: string;
}

/** A cell with its rendered content. */
export interface CellView extends WrittenCell {
  /** The rendered Markdown, or the outputs of a code cell. */
  readonly html: string;
  readonly tags: readonly string[];
}

/** The server's reply when a page opens a notebook. */
export interface OpenedNotebook extends WrittenNotebook {
  /** A hash of the file, used to detect conflicts when saving. */
  readonly seen: string;
  readonly isShipped: boolean;
  /** True if the cells come from a recovery copy. */
  readonly isCopy: boolean;
  /** The server's time of reading. Outputs that are newer arrive as events. */
  readonly at: number;
  readonly cells: readonly CellView[];
  /** The current fingerprints of all files that the cells have read. */
  readonly files: FileStates;
}

/** An event that the server broadcasts to all pages that have a notebook open. */
export type NotebookEvent =
  | {
      readonly kernel: "starting" | "ready" | "ended";
      readonly why?: string;
      /** The cells that this kernel has run, in order. Sent only to a page that catches up. */
      readonly ran?: readonly RanCode[];
      /** The fingerprint of the latest result of each of those cells, by id. */
      readonly results?: Readonly<Record<string, string>>;
    }
  /** The running cell, followed by the waiting cells of all tabs. */
  | { readonly queue: readonly WrittenCode[] }
  /** The notebook has a new path. */
  | { readonly renamed: string }
  /** The current fingerprints of input files. */
  | { readonly files: FileStates }
  | {
      readonly cell: string;
      readonly is: "shown";
      readonly html: string;
      readonly result: CellResult;
      /** Whether the cell is still running. */
      readonly isPartial: boolean;
      /** The id of the page whose run made the outputs. */
      readonly by: string | undefined;
      /** True if that page has closed, so that only the other pages can save the outputs. */
      readonly isOrphaned?: boolean;
      /** The server's time of the change. */
      readonly at: number;
    }
  /** A cell has finished. `ran` has its code and the files that it read. */
  | { readonly cell: string; readonly is: "finished"; readonly ran: RanCode };

/** One searchable section of the manual. */
export interface ManualSection {
  /** The page's path within the manual, with the section's anchor. */
  readonly path: string;
  /** The title of the page. */
  readonly page: string;
  readonly title: string;
  readonly text: string;
  /** The words with which the manual's index describes the page. Only a page's first section has them. */
  readonly keywords?: string;
}

/** The heading of the introductory notebooks. */
export const FIRST_TOPIC = "A course in thirteen lessons";
