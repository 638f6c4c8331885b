/** File access for scenarios. In a browser, `browser-stubs.ts` replaces this module. */
import { existsSync } from "node:fs";
import { readFileText } from "../input/file-text.ts";
import { workload } from "../input/load/recorded-load.ts";
import { projectFile } from "../input/project-file.ts";
import { network } from "../input/rtt/matrix.ts";
import { readRoundTrips } from "../input/rtt/round-trips.ts";

export { configFiles } from "../input/config-files.ts";
export { measuredLatency } from "../input/latency/file.ts";
export { measuredStalls } from "../input/latency/trace.ts";
export { recordsIn } from "../input/record-file.ts";

/** Whether a file exists in the working directory or among the files that ship with Protolab. */
export const fileExists = (path: string): boolean => existsSync(projectFile(path));
export const fileText = (path: string): string => readFileText(fileExists(path) ? projectFile(path) : path);
export const rttNetwork = network.fromRttMatrix;
export const rttSites = (path: string, window?: string): readonly string[] =>
  readRoundTrips("rttMatrix", path, window === undefined ? {} : { window }).places;
export const replayedLoad = workload.replay;
export const scheduledLoad = workload.schedule;
