/** A message above the cells, with a button for each choice. */
import { messageOf } from "../../../core/errors.ts";
import { element, isOutage } from "../dom.ts";

export type Choice = readonly [name: string, act: () => void];

export class Notice {
  readonly box: HTMLElement = element("div", { class: "notice", role: "alert", hidden: true });
  /** The element of the message, if that reports a lost connection. */
  #outage: ChildNode | null = null;

  /** Shows the message of an error, or another text for it. */
  fail(error: unknown, text = messageOf(error)): void {
    this.show(text);
    if (isOutage(error)) this.#outage = this.box.firstChild;
  }

  /** Closes a message that reports a lost connection. */
  reconnected(): void {
    if (this.#outage?.isConnected) this.close();
  }

  /** Shows a message. Each choice closes it, and so does an added Close button. */
  show(text: string, ...choices: readonly Choice[]): void {
    const buttons = [...choices, ["Close", () => {}] as const].map(([name, act]) => {
      const press = (): void => {
        this.close();
        act();
      };
      return element("button", { type: "button", on: { click: press } }, name);
    });
    this.box.replaceChildren(element("span", {}, text), ...buttons);
    this.box.hidden = false;
  }

  close(): void {
    this.box.hidden = true;
  }
}
