/** The text output that the results of `whereItHolds`, `crossover`, and `best` share. */
import { inspect, RICH_DISPLAY } from "../../charts/display-symbols.ts";
import { DEFAULT_TITLE, type FigureText, withOverrides } from "../../charts/figure-text.ts";
import { checkNames } from "../../core/errors.ts";
import { latexText } from "../../core/latex-text.ts";
import type { Warning } from "../../core/warning.ts";
import { BaseResult, type Result } from "../../views/common.ts";
import type { ExportedFiles } from "../../views/export/result-export.ts";
import { exportRows, type RowExportOptions } from "../../views/export/row-export.ts";
import { plainMarkdown } from "../../views/item-list.ts";
import { type FigureWords, WORD_KEYS, warned } from "../../views/plots/figure-text.ts";
import { withTable } from "../../views/tables/text-table.ts";
import type { Stated } from "../meeting/meeting-text.ts";

export abstract class SearchResult extends BaseResult {
  /** The finding, as one sentence. */
  abstract readonly headline: string;
  /** Sentences that support the headline. */
  abstract readonly details: readonly string[];
  abstract readonly warnings: readonly Warning[];
  /** Number of operations that the search simulated, including warm-up, but not those that found a capacity. */
  abstract readonly operations: number;
  abstract readonly seed: number;

  /** Describes how the search got its values. */
  protected method(): string {
    return `${this.operations.toLocaleString("en-US")} operations simulated, seed ${this.seed}`;
  }

  /** Returns the equations behind the finding. */
  protected equations(): Stated[] {
    return [];
  }

  override export(folder: string, options: RowExportOptions = {}): Promise<ExportedFiles> {
    const equations = this.equations().map(
      ({ lead, latex }) => `${latexText(lead)}:\n\\begin{equation}\n${latex}\n\\end{equation}\n`,
    );
    return exportRows(folder, this as unknown as Result, options, equations.join(""));
  }

  /** Returns the text of a chart, with the caller's changes. */
  protected chartText(title: string, subtitle: string, words: FigureWords = {}): FigureText {
    checkNames("plot", "option", Object.getOwnPropertyNames(words), WORD_KEYS);
    return withOverrides(
      { title, [DEFAULT_TITLE]: title, subtitle, method: this.method(), ...warned(this.warnings, 1) },
      words,
    );
  }

  override toString(): string {
    return [
      this.headline,
      ...this.details,
      ...this.equations().map(({ lead, text }) => `${lead}: ${text}`),
    ].join("\n");
  }

  override [inspect.custom](): string {
    return withTable(String(this), this.table()).text;
  }

  override [RICH_DISPLAY](): Readonly<Record<string, unknown>> {
    const { text, html } = withTable(String(this), this.table());
    const equations = this.equations().map(
      ({ lead, latex }) => `${plainMarkdown(lead)}:\n\n$$\n${latex}\n$$`,
    );
    if (equations.length === 0) return { "text/html": html, "text/plain": text };
    // Of all formats, only Markdown has its math typeset by every viewer.
    const words = plainMarkdown([this.headline, ...this.details].join(" "));
    return { "text/markdown": [words, ...equations, this.table().html()].join("\n\n"), "text/plain": text };
  }
}
