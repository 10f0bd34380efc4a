// The web UI of a Lockstep node: login and navigation. It has no dependencies and no build step.

import "./alarms.js";
import "./applications.js";
import { ask, follow, known, on, publish } from "./api.js";
import { $ } from "./dom.js";
import "./health.js";
import "./history.js";
import "./network.js";
import "./overview.js";
import "./transition.js";

function showLogin() {
  $("login").hidden = false;
  $("login").elements.user.focus();
}

$("login").addEventListener("submit", async (event) => {
  event.preventDefault();
  const form = event.target;
  const button = form.querySelector("button");
  button.disabled = true;
  $("refusal").textContent = "";
  try {
    await ask("login", { user: form.elements.user.value, password: form.elements.password.value });
    form.reset();
    follow();
  } catch (error) {
    $("refusal").textContent = error.message;
    form.elements.password.select();
  }
  button.disabled = false;
});

$("logout").addEventListener("click", () => ask("logout").catch(() => {}).then(() => publish("logout")));
// Reloading discards what the previous user could see.
on("logout", () => location.reload());

on("user", (user) => {
  $("user").textContent = user;
  $("login").hidden = true;
  $("page").hidden = false;
  if (!known.view) navigate();
});

function navigate() {
  if (!known.user) return;
  const view = $(`view-${location.hash.slice(1)}`) ? location.hash.slice(1) : "overview";
  for (const link of document.querySelectorAll("nav a")) {
    const name = link.hash.slice(1);
    $(`view-${name}`).hidden = name !== view;
    link.setAttribute("aria-current", name === view && "page");
  }
  $("toast").hidden = true;
  scrollTo(0, 0);
  publish("view", view);
}

addEventListener("hashchange", navigate);

document.addEventListener("keydown", (event) => {
  if (event.key !== "/" || !known.view || $("dialog").open || event.target.matches("input, select")) return;
  event.preventDefault();
  if (known.view !== "constraints") location.hash = "resources";
  navigate();
  $(`view-${known.view}`).querySelector("[type=search]").focus();
});

fetch("/api/who").then((response) => response.ok ? follow() : showLogin(), () => follow());
