/**
 * Browser replacements for the modules that need Node. `lab/site/page-bundler.ts` lists them.
 *
 * Studies, models, and charts work unchanged in a browser. Functions that need a file system, threads, or a
 * compiler throw an error.
 */

import { svgImage } from "./charts/export/html.ts";
import type * as plotlyFiles from "./charts/export/plotly-file.ts";
import type * as saving from "./charts/export/save-figure.ts";
import type * as spaceTimePages from "./charts/space-time/html.ts";
import { UsageError } from "./core/errors.ts";
import { needsNode } from "./core/needs-node.ts";
import type * as textTables from "./input/tables/headed-table.ts";
import type * as modelFiles from "./measure/comparison/model-file.ts";
import type * as protocolFormulas from "./measure/comparison/protocol-formulas.ts";
import type * as prices from "./measure/costs/prices.ts";
import type * as forecasts from "./measure/progress/forecast.ts";
import { protocolNamed } from "./protocols/index.ts";
import { THREADS } from "./runs/backend-name.ts";
import type * as places from "./runs/backends.ts";
import type * as protocolCode from "./runs/code/protocol-code.ts";
import { inThisThread } from "./runs/executor.ts";
import type * as runProgress from "./runs/run-progress.ts";
import type * as scenarioFiles from "./scenario/files.ts";
import type * as storedResults from "./study/stored-result.ts";
import type * as references from "./views/export/references.ts";
import type * as exporting from "./views/export/result-export.ts";
import type * as rowExporting from "./views/export/row-export.ts";
import type * as tableSaving from "./views/export/save-table.ts";

const needsDisk = (what: string) => async (): Promise<never> => needsNode(what)();

/** Runs the work on the calling thread, which should be a web worker so that the page stays responsive. */
export const openBackend: typeof places.openBackend = async (
  { work, on = THREADS, journal },
  given = null,
) => {
  if (on !== THREADS) throw new UsageError(`${work.where}: the "on" option must be ${THREADS} in a browser`);
  if (journal !== null)
    throw new UsageError(`${work.where}: journal needs a file system, so it is not available in a browser`);
  return { executor: given ?? inThisThread, close: async () => {} };
};

/** A page runs its tasks on one thread and shows its own progress, so it announces no durations. */
export const forecast: typeof forecasts.forecast = (executor) => ({
  executor,
  watch: (other) => other,
  looked() {},
  ended() {},
});
export const planningForecast: typeof forecasts.planningForecast = () => (pass) => pass;
export const sendProgressTo: typeof runProgress.sendProgressTo = () => {};
export const watchRun: typeof runProgress.watchRun = () => {};

/** In a browser, user-defined protocols run directly, so there is no code to bundle. */
export const currentCode: typeof protocolCode.currentCode = () => undefined;

export const copyingOnce: typeof protocolCode.copyingOnce = (_names, run) => run();
export const keptProtocol: typeof protocolCode.keptProtocol = (own) => own;

export const functionCode: typeof protocolCode.functionCode = needsNode("network.fromFunction");

export const unseededWarnings: typeof protocolCode.unseededWarnings = () => [];

export const probedProtocol: typeof protocolCode.probedProtocol = ({ protocol }) => protocolNamed(protocol);

export const protocolCodes: typeof protocolCode.protocolCodes = (_where, _names, job) => ({
  journal: job?.journal ?? null,
  codes: new Map(),
  portable: true,
});

/**
 * Returns no models. A page bundles only the models that its study names, so models cannot be looked up by
 * protocol.
 */
export const formulasReading: typeof protocolFormulas.formulasReading = () => [];
export const shippedModels: typeof protocolFormulas.shippedModels = () => [];
/** Without the list of shipped models, a page takes any model that reads a system for one. */
export const isShipped: typeof protocolFormulas.isShipped = (model) =>
  Reflect.get(model, "fromSystem") !== undefined;
export const shippedModel: typeof protocolFormulas.shippedModel = needsNode("looking up a model by name");
export const loadModel: typeof modelFiles.loadModel = needsDisk("loading a model's file");

export const bibtex: typeof references.bibtex = needsNode("bibtex");
export const loadResult: typeof storedResults.loadResult = needsNode("loadResult");
export const readHeadedTable: typeof textTables.readHeadedTable = needsNode("reading a file");
export const withPrices: typeof prices.withPrices = needsNode("prices");
export const rentedMachine: typeof prices.rentedMachine = needsNode("prices");
export const rentedMachines: typeof prices.rentedMachines = needsNode("prices");
export const exportResult: typeof exporting.exportResult = needsDisk("result.export");
export const exportRows: typeof rowExporting.exportRows = needsDisk("result.export");
export const saveTable: typeof tableSaving.saveTable = needsDisk("table.save");
export const saveFigure: typeof saving.saveFigure = needsDisk("figure.save");
export const saveEdited: typeof saving.saveEdited = needsDisk("figure.save");
export const saveDrawing: typeof saving.saveDrawing = needsDisk("diagram.save");
export const plotlyFile: typeof plotlyFiles.plotlyFile = needsNode("standaloneHtml");
export const plotlyLibrary: typeof plotlyFiles.plotlyLibrary = needsNode("standaloneHtml");
/** Shows only the still image of a diagram. */
export const spaceTimeFragment: typeof spaceTimePages.spaceTimeFragment = (view, svg) =>
  svgImage(svg, view.text.title);
export const spaceTimePage: typeof spaceTimePages.spaceTimePage = needsNode("spaceTime");

/**
 * Reports that no file exists, because a browser has no file system. Scenarios still work in a browser unless
 * a setting names a file.
 */
export const fileExists: typeof scenarioFiles.fileExists = () => false;
export const configFiles: typeof scenarioFiles.configFiles = needsNode("config (use configText)");
export const fileText: typeof scenarioFiles.fileText = needsNode("reading a file");
export const measuredLatency: typeof scenarioFiles.measuredLatency = needsNode("reading a file");
export const measuredStalls: typeof scenarioFiles.measuredStalls = needsNode("reading a file");
export const recordsIn: typeof scenarioFiles.recordsIn = needsNode("reading a file");
export const rttSites: typeof scenarioFiles.rttSites = needsNode("rttMatrix");
export const rttNetwork: typeof scenarioFiles.rttNetwork = needsNode("rttMatrix");
export const replayedLoad: typeof scenarioFiles.replayedLoad = needsNode("replay");
export const scheduledLoad: typeof scenarioFiles.scheduledLoad = needsNode("schedule");

export const offerPublicValues = (): void => {};
