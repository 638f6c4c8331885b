/**
 * The subset of Playwright's API that Protolab uses.
 *
 * Playwright's own type declarations are 2 MB, and a notebook's compiler would load them on the first import
 * of this library. `export.campaign.test.ts` checks that Playwright satisfies these types.
 */

/** A page in a running browser. */
export interface BrowserPage {
  setContent(html: string): Promise<void>;
  addScriptTag(script: { readonly content: string }): Promise<unknown>;
  /** Evaluates an expression in the page. The result must be JSON-serializable. */
  evaluate(expression: string): Promise<unknown>;
  screenshot(): Promise<Uint8Array>;
  pdf(options: {
    readonly width: string;
    readonly height: string;
    readonly printBackground: boolean;
    readonly pageRanges: string;
  }): Promise<Uint8Array>;
  close(): Promise<void>;
}

/** A page whose network requests can be intercepted and blocked. */
interface RoutedPage extends BrowserPage {
  route(pattern: string, handle: (route: { abort(): Promise<void> }) => Promise<void>): Promise<unknown>;
}

export interface StartedBrowser {
  /** Opens a page in its own browser context. Closing the page also closes the context. */
  newPage(options: {
    readonly viewport: { readonly width: number; readonly height: number };
    readonly deviceScaleFactor: number;
    readonly offline: boolean;
    readonly serviceWorkers: "block";
  }): Promise<RoutedPage>;
  isConnected(): boolean;
  close(): Promise<void>;
}

/** The `playwright-core` module. */
export interface Playwright {
  readonly chromium: {
    executablePath(): string;
    launch(options: {
      readonly executablePath: string;
      readonly args: string[];
      readonly timeout: number;
      readonly handleSIGINT: boolean;
      readonly handleSIGTERM: boolean;
      readonly handleSIGHUP: boolean;
    }): Promise<StartedBrowser>;
  };
}
