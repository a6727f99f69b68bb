// Elements and formats. Strings become text nodes, so nothing that a user wrote is parsed as HTML.

type Tags = HTMLElementTagNameMap;

export function h<T extends keyof Tags>(tag: T, properties: Partial<Tags[T]>, ...children: (Node | string)[]): Tags[T] {
  const element = Object.assign(document.createElement(tag), properties);
  element.append(...children);
  return element;
}

export function render(title: string, ...children: (Node | string)[]) {
  document.title = title;
  document.querySelector("#page")?.replaceChildren(h("h1", {}, title), ...children);
}

export function notify(message: unknown) {
  document.querySelector("#notice")?.replaceChildren(message instanceof Error ? message.message : `${message}`);
}

/** Returns a form whose button is disabled while its action runs. The action's error is shown. */
export function form(label: string, action: (fields: FormData) => Promise<unknown>, ...children: Node[]) {
  const button = h("button", {}, label);
  const element = h("form", {}, ...children, button);
  element.onsubmit = async (event) => {
    event.preventDefault();
    notify("");
    button.disabled = true;
    await action(new FormData(element)).catch(notify);
    button.disabled = false;
  };
  return element;
}

export const money = (amount: number, currency: string) => amount.toLocaleString("en", { style: "currency", currency });
export const time = (at: string, timeZone?: string | null) =>
  new Date(at).toLocaleString("en", { dateStyle: "medium", timeStyle: "short", timeZone: timeZone ?? undefined });
