// The connection to the node: requests, and the event stream that keeps `known` up to date.

/** The latest data, by topic. */
export const known = {};
const listeners = {};

/** Calls `listener` whenever one of the space-separated topics has new data. */
export function on(topics, listener) {
  for (const topic of topics.split(" ")) (listeners[topic] ??= []).push(listener);
}

export function publish(topic, data) {
  known[topic] = data;
  for (const listener of listeners[topic] ?? []) listener(data);
}

/** Sends a request and returns the response. An error has the server's message, and `fields` if values of a form were rejected. */
export async function ask(name, body = {}) {
  const response = await fetch(`/api/${name}`, { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) })
    .catch(() => { throw new Error("The node did not respond. If you applied a change, check the history before you try again."); });
  const json = await response.json().catch(() => ({}));
  if (response.ok) return json;
  if (response.status === 401) publish("logout");
  const message = [json.error ?? `The request failed with HTTP status ${response.status}`, json.advice].filter(Boolean).join(". ");
  throw Object.assign(new Error(message), { fields: json.fields });
}

/** Returns a function that runs `task`. Any number of calls while it is running cause only one more run. */
export function coalesced(task) {
  let [isBusy, isStale] = [false, false];
  return async () => {
    isStale = true;
    while (isStale && !isBusy) {
      [isBusy, isStale] = [true, false];
      await task().finally(() => { isBusy = false; });
    }
  };
}

/** Returns a function that requests `name` and publishes the response, or `{ error }`. */
export const refresher = (name) => coalesced(async () => publish(name, await ask(name).catch((error) => ({ error }))));

let silence;

/** Returns the response to a trivial request, or undefined if the node does not answer. */
const probe = () => fetch("/api/who", { signal: AbortSignal.timeout(5000) }).catch(() => undefined);

/** Opens the event stream, and reopens it after an error. */
export function follow() {
  const stream = new EventSource("/api/live");
  // A node that loses power does not close the stream.
  (async () => {
    while (stream.readyState !== EventSource.CLOSED) {
      await new Promise((resolve) => setTimeout(resolve, 3000));
      if (await probe() || stream.readyState === EventSource.CLOSED) continue;
      stream.close();
      publish("silent", true);
      follow();
    }
  })();
  for (const topic of ["user", "status", "messaging", "outages", "plan", "trouble", "happened"]) {
    stream.addEventListener(topic, (event) => {
      if (topic === "status") delete known.trouble;
      publish(topic, JSON.parse(event.data));
    });
  }
  stream.addEventListener("open", () => {
    silence = clearTimeout(silence);
    publish("silent", false);
  });
  stream.addEventListener("error", async () => {
    if (stream.readyState === EventSource.CLOSED) {
      // The server refused the stream, most likely because the session has expired.
      const response = await probe();
      if (response?.status === 401) return publish("logout");
      setTimeout(follow, 1000);
    }
    silence ??= setTimeout(() => publish("silent", true), 1500);
  });
}

// The topic "changed" announces a new configuration. A user who may not read events learns of it from the status.
on("status", (status) => { if (status.last_change !== known.changed) publish("changed", status.last_change); });
on("happened", ({ event }) => { if (event.startsWith("configuration-")) publish("changed", known.changed); });
on("changed", refresher("configuration"));
