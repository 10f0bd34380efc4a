// Renders a form that the server describes. The server also checks the values, and its messages appear at the fields.

import { ask } from "./api.js";
import { openDialog } from "./dialog.js";
import { $, button, capitalized, fill, make, problem, quiet } from "./dom.js";
import { showPreview } from "./preview.js";

function control(field, id) {
  const common = { id, name: field.name, disabled: Boolean(field.read_only), "aria-required": String(field.required), "aria-describedby": `${id}-error ${id}-help` };
  if (field.checkbox) return make("input", { ...common, type: "checkbox" });
  if (field.multiline) return make("textarea", { ...common, rows: 3, spellcheck: "false" }, field.value);
  const placeholder = field.secret && field.set ? "unchanged" : field.default;
  if (field.choices) {
    return make("select", common, [...new Set(["", ...field.choices, field.value])].map((value) =>
      make("option", { value, selected: value === field.value }, value || `(${placeholder || "default"})`)));
  }
  return make("input", {
    ...common, type: field.secret ? "password" : "text", value: field.value, placeholder, list: field.suggestions.length > 0 && `${id}-list`,
    autocomplete: field.secret ? "new-password" : "off", autocapitalize: "none", spellcheck: "false",
  });
}

/** A field with its label, help and error message. */
class Field {
  static #count = 0;
  #remove;
  #error;
  #initial;

  constructor(field) {
    const id = `field-${Field.#count++}`;
    const input = this.input = control(field, id);
    this.#initial = input.value;
    this.#error = make("small", { id: `${id}-error`, class: "error" });
    this.#remove = field.secret && field.set && !field.required && !field.read_only && make("input", { type: "checkbox" });
    const longHelp = field.long_help !== field.help && field.long_help && make("small", { hidden: true }, field.long_help);
    this.element = make("div", { class: field.checkbox ? "field toggle" : "field" },
      make("label", { for: id }, field.label, field.required && make("span", { class: "bad", "aria-hidden": "true" }, " *")),
      make("div", {}, input, this.#error,
        make("datalist", { id: `${id}-list` }, field.suggestions.map((value) => make("option", { value }))),
        make("small", { id: `${id}-help` }, field.read_only ?? field.help, " ",
          longHelp && button("More", () => { longHelp.hidden = !longHelp.hidden; }, { class: "link", "aria-label": `More about ${field.label}` })),
        longHelp, this.#remove && make("label", { class: "quiet" }, this.#remove, " Remove this value")));
    input.addEventListener("input", () => this.mark());
  }

  /** The value to submit, or undefined if the field is unchanged or does not apply. */
  get change() {
    const { input } = this;
    if (input.closest("[data-condition][hidden]")) return undefined;
    if (input.type === "checkbox") return input.checked ? "true" : undefined;
    if (this.#remove.checked) return "";
    if (input.value === this.#initial) return undefined;
    return input.type === "password" ? input.value : input.value.replace(/\\?\n\s*/g, " ").trim();
  }

  /** Shows why the value is invalid, or removes that message. */
  mark(reason = "") {
    this.#error.textContent = capitalized(reason);
    this.input.setAttribute("aria-invalid", Boolean(reason));
    if (reason) this.element.closest("details")?.setAttribute("open", "");
  }
}

function render(selection, { title, revision, sections }, initial) {
  const fields = [];
  const message = make("div");
  const submit = make("button", { class: "main" }, "Preview");
  const parts = sections.map((section) => {
    const own = section.fields.map((field) => new Field(field));
    fields.push(...own);
    return make(section.collapsed ? "details" : "section", { "data-condition": section.condition, hidden: Boolean(section.condition) },
      section.title && make(section.collapsed ? "summary" : "h3", {}, section.title), own.map((field) => field.element));
  });
  for (const { input } of fields) if (input.name in initial) input.value = initial[input.name];

  function toggle({ target }) {
    for (const part of parts) if (part.dataset.condition === target.name) part.hidden = !target.checked;
  }

  async function preview(event) {
    event.preventDefault();
    const changes = fields.map((field) => [field.input.name, field.change]).filter(([, value]) => value !== undefined);
    if ((revision || selection.object) && !changes.length) return fill(message, quiet("You have not changed anything."));
    const request = { action: "save", ...selection, revision, values: Object.fromEntries(changes) };
    submit.disabled = true;
    if (selection.application) fill(message, quiet("Checking all nodes…"));
    const plan = await ask("plan", request).catch((error) => ({ error }));
    submit.disabled = false;
    if (!isOpen()) return;
    const reasons = plan.error?.fields ?? {};
    for (const field of fields) field.mark(reasons[field.input.name]);
    const invalid = fields.find((field) => reasons[field.input.name]);
    fill(message, plan.error && !invalid && problem(plan.error));
    if (plan.error) (invalid?.input ?? submit).focus();
    else showPreview(selection.application && !selection.object ? "Protect" : "Apply", request, plan);
  }

  const isOpen = openDialog(title, make("form", { novalidate: true, submit: preview, change: toggle },
    parts, make("footer", {}, message, button("Cancel", () => $("dialog").close()), submit)));
  fields[0]?.input.focus();
}

/** Opens the form for `{ object }`, `{ template }`, `{ agent }`, `{ kind }` or `{ application }`. `initial` has values to fill in, by field name. */
export async function openForm(selection, initial = {}) {
  const isOpen = openDialog(Object.values(selection)[0], quiet("Loading…"));
  try {
    const form = await ask("form", selection);
    if (isOpen()) render(selection, form, initial);
  } catch (error) {
    if (isOpen()) fill($("dialog-body"), problem(error));
  }
}
