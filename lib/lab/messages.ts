/** What pages, their workers and the server say to one another. */

import type { SpaceTime } from "../core/trace.ts";
import type { Warning } from "../core/warning.ts";
import type { Verdict } from "../statistics/verdict.ts";

/** What is broken in a run that is watched. Seconds from the start of the run. */
export interface WatchedFault {
  /** A node that crashes, or a link between two that carries nothing. */
  readonly what: number | readonly [number, number];
  readonly at: number;
  /** null: for good. */
  readonly until: number | null;
}

/** A simulated point. Seconds and operations a second. */
export interface ExploredPoint {
  readonly warnings?: readonly Warning[];
  readonly rate: number;
  /** null where the system does not keep up. */
  readonly simulated: { readonly mean: number; readonly low: number; readonly high: number } | null;
  readonly model: number | null;
  readonly error: number | null;
  readonly verdict: Verdict | null;
}

/** The run that a crash is looked at in: what the notebook states again. Seconds and operations a second. */
export interface CrashRun {
  readonly seconds: number;
  readonly rate: number;
  readonly lasts: number;
  /** When clients ask the next node; null: they wait. */
  readonly retry: number | null;
}

/** What a notebook is made of besides the sliders. */
export interface ExploredStudy {
  readonly state: string;
  /** Where the page has simulated, in operations a second. */
  readonly rates: readonly number[];
  /** null where nothing crashes. */
  readonly crash: CrashRun | null;
}

/** Latencies over virtual time around a crash. */
export interface TimeLine {
  readonly run: CrashRun;
  readonly svg: string;
  /** When the first node crashes. */
  readonly at: number;
  /** Where the plot begins and ends, as shares of the drawing's width, and the seconds there. */
  readonly plot: {
    readonly left: number;
    readonly right: number;
    readonly from: number;
    readonly to: number;
  };
  /** Seconds that the slowest operation took. */
  readonly worst: number;
  /** Seconds from the crash until another node led and served; null where nobody leads. */
  readonly successor: number | null;
}

/** One run in which all servers stop for a moment. */
export interface Storm {
  readonly svg: string;
  /** By the formula: the lowest load at which retries sustain an overload. */
  readonly threshold: number;
  /** Seconds from the start of the stop until clients were served as before; Infinity: not in this run. */
  readonly recovered: number;
  /** Seconds that the servers stop, and that the run lasts. */
  readonly stop: number;
  readonly seconds: number;
}

/** The latest request of each kind counts; those before it are given up. */
export type Question =
  | {
      readonly ask: "curve";
      readonly id: number;
      readonly state: string;
      readonly width: number;
      /** Exact at few rates, for a slider that moves. */
      readonly sketch: boolean;
    }
  | {
      readonly ask: "draw";
      readonly id: number;
      readonly points: readonly ExploredPoint[];
      readonly width: number;
      readonly titled: boolean;
    }
  /** null: nothing more. */
  | { readonly ask: "simulate"; readonly id: number; readonly state: string | null }
  /** The messages of a run in which something breaks. */
  | {
      readonly ask: "motion";
      readonly id: number;
      readonly state: string;
      readonly faults: readonly WatchedFault[];
    }
  /** The study as a notebook's file. */
  | { readonly ask: "notebook"; readonly id: number; readonly study: ExploredStudy }
  /** How many are needed for the state's target. */
  | { readonly ask: "size"; readonly id: number; readonly state: string }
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

export type Answer =
  /** Where it is simulated. */
  | { readonly is: "rates"; readonly id: number; readonly rates: readonly number[] }
  | { readonly is: "curve"; readonly id: number; readonly svg: string }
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
  | { readonly is: "motion"; readonly id: number; readonly trace: SpaceTime }
  | { readonly is: "notebook"; readonly id: number; readonly text: string }
  | { readonly is: "wrong"; readonly id: number; readonly message: string };

/** What a page that shows a notebook as an app asks of its worker. */
export type CellQuestion =
  /** Runs a cell. The values of parameters are texts, as the code would have them. */
  { readonly run: string; readonly given: Readonly<Record<string, string>> } | { readonly stop: true };

export type CellAnswer =
  | { readonly cell: string; readonly html: string }
  | { readonly cell: string; readonly ended: boolean };

/** A notebook on Home. */
export interface ListedNotebook {
  /** In the folder; for a shipped one that is not there, its place among the shipped. */
  readonly path: string;
  /** Whether it comes with Protolab and lies outside of the folder: opening it makes a copy. */
  readonly shipped: boolean;
  /** Its first heading. */
  readonly title: string;
  /** Why it cannot be opened, else the first sentence of its answer, or none. */
  readonly answer: string;
  readonly topic: string;
  readonly broken: boolean;
}

/** Files that cells have read, by path, each with a text that tells its present content from others. */
export type FileStates = Readonly<Record<string, string>>;

/** A code cell as it is written now. */
export interface WrittenCode {
  readonly id: string;
  readonly source: string;
}

/** A cell that has run, with the files that it has read as they were then. */
export interface RanCode extends WrittenCode {
  readonly files?: FileStates | undefined;
  /** Whether it went well; else what it defines is not there. */
  readonly ok?: boolean | undefined;
}

/** A cell as people write it. */
export interface WrittenCell {
  readonly id: string;
  readonly type: "code" | "markdown" | "raw";
  readonly source: string;
  /** Whether the outputs of code come from another text of it, or of the code above it. */
  readonly outOfDate?: boolean;
}

/** A cell of code, as a page needs it that shows a notebook as an app. */
export interface AppCell extends WrittenCode {
  /** Whether it declares what the sliders change. */
  readonly isParameters: boolean;
  readonly hasRun: boolean;
  readonly outOfDate: boolean;
  readonly files: FileStates;
}

/** What such a page is given. */
export interface AppData {
  readonly cells: readonly AppCell[];
  /** All files that its cells have read, as they are now. */
  readonly files: FileStates;
  /** The command that opens the notebook in the workbench. */
  readonly command: string;
}

/** A cell as it is shown. */
export interface CellView extends WrittenCell {
  /** A text as it reads, or the outputs of code. */
  readonly html: string;
  readonly count: number | null;
  readonly tags: readonly string[];
  /** The files that code has read, as they were then. */
  readonly files?: FileStates | undefined;
}

/** A notebook as its page gets it. */
export interface OpenedNotebook {
  readonly path: string;
  /** Tells this state of the file from others. */
  readonly seen: string;
  readonly isShipped: boolean;
  readonly cells: readonly CellView[];
  /** All files that its cells have read, as they are now. */
  readonly files: FileStates;
}

/** What every page of a notebook hears. */
export type NotebookEvent =
  | {
      readonly kernel: "starting" | "ready" | "ended";
      readonly why?: string;
      /** For a page that has just come: what this kernel has run, in that order. */
      readonly ran?: readonly RanCode[];
    }
  /** Files that cells have read are not as they were. */
  | { readonly files: FileStates }
  | { readonly cell: string; readonly is: "running" }
  | { readonly cell: string; readonly is: "shown"; readonly html: string }
  /** Without a count the cell has not run: it was left out. */
  | {
      readonly cell: string;
      readonly is: "finished";
      readonly count?: number | null;
      readonly ok: boolean;
      /** What has run. */
      readonly ran?: RanCode;
    };
