/** A message above the cells, with a button for each choice. */
import { element } from "../dom.ts";

export type Choice = readonly [name: string, act: () => void];

export class Notice {
  readonly box: HTMLElement = element("div", { class: "notice", role: "alert", hidden: true });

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
