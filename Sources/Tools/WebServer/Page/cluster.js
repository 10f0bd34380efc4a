// Interprets the cluster status.

import { known } from "./api.js";

/** Returns resources and all their members, each with the groups, clones and bundles that contain it (`owners`). */
export const flattened = (resources, owners = []) =>
  resources.flatMap((resource) => [{ ...resource, owners }, ...flattened(resource.members ?? [], [...owners, resource])]);

export const primitives = (resources = known.status?.resources ?? []) => flattened(resources).filter((resource) => resource.kind === "primitive");

/** Returns a resource's ID in the configuration, which has no instance number. */
export const configuredID = (resource) => resource.id.replace(/:\d+$/, "");

/** Fence devices are shown separately: a stopped one causes no outage as long as another node can use it. */
export const isDevice = (resource) => resource.agent?.startsWith("stonith:") ?? false;

export const kindName = (resource) => resource.promotable ? "promotable clone" : isDevice(resource) ? "fence device" : resource.kind;

/** Returns one item per configured resource, with its `members` and all its primitive `instances`. */
export function resourceTree(resources = known.status.resources) {
  const copies = new Map();
  for (const resource of resources) copies.set(configuredID(resource), [...copies.get(configuredID(resource)) ?? [], resource]);
  return [...copies].map(([id, all]) =>
    ({ ...all[0], id, instances: primitives(all), members: resourceTree(all.flatMap((copy) => copy.members ?? [])) }));
}

/** Returns the style and the name of the combined state of some primitive instances. */
export function resourceState(instances) {
  const running = new Set(instances.filter((instance) => instance.nodes.length).map(configuredID));
  const pending = instances.find((instance) => instance.pending)?.pending;
  if (instances.some((instance) => instance.blocked)) return ["bad", "blocked"];
  if (instances.some((instance) => instance.failed)) return ["bad", "failed"];
  if (pending) return ["busy", pending.toLowerCase()];
  if (instances.some((instance) => !instance.managed)) return ["warn", "unmanaged"];
  if (!running.size) return ["off", instances.some((instance) => instance.target_role === "Stopped") ? "disabled" : "stopped"];
  return instances.every((instance) => running.has(configuredID(instance))) ? ["good", "running"] : ["warn", "partly running"];
}

/** Returns the nodes on which some instances run, optionally only those with a given role. */
export const nodesOf = (instances, role) =>
  [...new Set(instances.flatMap((instance) => instance.nodes).filter((place) => !role || place.role === role).map((place) => place.name))].sort();

export const hasFailures = (instances) =>
  instances.some((instance) => instance.failed || known.status.failures.some((failure) => failure.resource === instance.id));

export function nodeState(node) {
  if (node.state === "unclean") return ["bad", "unclean"];
  if (node.state === "offline") return ["", "offline"];
  if (node.state === "pending") return ["busy", "pending"];
  if (node.maintenance) return ["warn", "maintenance"];
  if (node.standby) return ["warn", "standby"];
  return ["good", "online"];
}
