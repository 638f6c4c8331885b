/** Keeps the text of a search field in the browser's history, so that *Back* returns to the search. */

/** Records each edit of a field, and restores the field whenever the user returns. `show` is called after both. */
export function keepSearch(field: HTMLInputElement, show: () => void): void {
  const restore = (): void => {
    field.value = (history.state as { readonly search?: string } | null)?.search ?? "";
    show();
  };
  // Otherwise the browser restores the text that the field had when the user left, which may be none.
  field.autocomplete = "off";
  field.addEventListener("input", () => {
    history.replaceState({ search: field.value }, "");
    show();
  });
  addEventListener("popstate", restore);
  addEventListener("pageshow", ({ persisted }) => persisted && restore());
  if (history.state === null) show();
  else restore();
}
