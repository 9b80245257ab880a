// The live state of the cluster. Jobs and allocations have the shapes of /v1/openapi.json.
import { pathOf, sum } from './format.js';
import { quantity } from './quantity.js';

/**
 * @typedef {object} FabricNode
 * @property {string} name
 * @property {string} domain its path in the topology
 * @property {{ordinal: number, kind: string, model?: string, health: string}[]} devices the allocatable ones
 * @property {number} cores
 * @property {number} memory in bytes
 * @property {object} status
 */

const NOTIFY_INTERVAL_MS = 300;
const NONE = [];

/** @returns {FabricNode} */
function fabricNode({ name, status, spec: { devices = [], domains = [], numa, memory } = {} }) {
  const partitioned = new Set(devices.map((device) => device.parentPlusOne - 1));
  return {
    name,
    status,
    domain: pathOf(domains),
    cores: sum(numa, ({ coreIds = [] }) => coreIds.length),
    memory: quantity(memory),
    devices: devices
      .filter((device) => !partitioned.has(device.ordinal))
      .map(({ ordinal, kind, model, health }) => ({ ordinal, kind, model, health })),
  };
}

/** Dispatches "change" (throttled), "release" with an allocation, and "replace" after a new initial list. */
export class Store extends EventTarget {
  /** @type {Map<string, FabricNode>} */
  nodes = new Map();
  /** By uid. */
  jobs = new Map();
  /** By id. */
  allocations = new Map();
  loaded = false;
  /** Grows when the fabric needs a new layout. */
  topologyVersion = 0;
  #byNode = new Map();
  #timer = null;

  /** Calls the listener now and after changes. */
  subscribe(signal, listener) {
    this.addEventListener('change', listener, { signal });
    listener();
  }

  /** Returns the same array until one of them changes. */
  allocationsOn(node) {
    return this.#byNode.get(node) ?? NONE;
  }

  ownerName({ task, name }) {
    return task ? (this.jobs.get(task.jobUid)?.name ?? task.jobUid) : name;
  }

  replace(events) {
    [this.nodes, this.jobs, this.allocations, this.#byNode].forEach((map) => map.clear());
    this.topologyVersion++;
    this.loaded = true;
    this.apply(events);
    this.#changed();
    this.dispatchEvent(new Event('replace'));
  }

  apply(events) {
    for (const event of events) {
      if (event.job) this.jobs.set(event.job.uid, event.job);
      if (event.jobRemoved) this.jobs.delete(event.jobRemoved);
      if (event.node) this.#putNode(fabricNode(event.node));
      if (event.nodeRemoved && this.nodes.delete(event.nodeRemoved)) this.topologyVersion++;
      if (event.allocation) this.#setAllocation(event.allocation, true);
      if (event.allocationReleased) {
        this.#setAllocation(event.allocationReleased, false);
        this.dispatchEvent(new CustomEvent('release', { detail: event.allocationReleased }));
      }
      this.#changed();
    }
  }

  #setAllocation(allocation, live) {
    const { id, node } = allocation;
    const others = this.allocationsOn(node).filter((other) => other.id !== id);
    this.#byNode.set(node, live ? [...others, allocation] : others);
    if (live) this.allocations.set(id, allocation);
    else this.allocations.delete(id);
  }

  #putNode(node) {
    const known = this.nodes.get(node.name);
    if (known?.domain === node.domain && known.devices.length === node.devices.length) {
      // In place, because the layout refers to the object.
      Object.assign(known, node);
    } else {
      this.nodes.set(node.name, node);
      this.topologyVersion++;
    }
  }

  #changed() {
    this.#timer ??= setTimeout(() => {
      this.#timer = null;
      this.dispatchEvent(new Event('change'));
    }, NOTIFY_INTERVAL_MS);
  }
}
