// The leader's summary of the topology domains, which has their short names and says which are due for service.
import { get } from './api.js';
import { age, h, link } from './dom.js';
import { plural, sentence } from './format.js';
import { pace, poll } from './timers.js';

/** A view that shows the figures of domains reads them more often than one that only names domains. */
const DOMAINS_PER_SECOND = { figures: 20, names: 5 };

/** All views share one instance, so a view has the names as soon as it opens. */
export class Topology {
  /** This is the reply of `GET /v1/topology`. */
  summary = { domains: [] };
  #byPath = new Map();
  #withheld = new Map();

  async load(signal) {
    this.summary = await get('topology', {}, signal);
    this.#byPath = new Map(this.summary.domains.map((domain) => [domain.path, domain]));
    this.#withheld = new Map(this.summary.withheld?.flatMap(({ cause, nodes }) => nodes.map((node) => [node, cause])));
  }

  /** Reads the summary again and again, and calls the listener each time. @param {'figures' | 'names'} need */
  follow(need, signal, errors, listener) {
    poll(() => pace(this.#byPath.size, DOMAINS_PER_SECOND[need]), signal, errors, () => this.load(signal).then(listener));
  }

  domain(path) {
    return this.#byPath.get(path);
  }

  /** Finds a domain by its path, by its short name, or by that name after its level, as `ssctl` prints it. */
  find(name) {
    return name && (this.domain(name) ?? this.summary.domains.find(({ level, shortName }) => [shortName, `${level}=${shortName}`].includes(name)));
  }

  nameOf(path) {
    return this.domain(path)?.shortName ?? path;
  }

  /** Returns the short name of the one domain that has this name at this level, or else the name itself. */
  nameAt(level, name) {
    const found = this.summary.domains.filter(({ path }) => `/${path}`.endsWith(`/${level}=${name}`));
    return found.length === 1 ? this.nameOf(found[0].path).replace(`${level}=`, '') : name;
  }

  /** @returns {string | undefined} the cause for which none of the node's unallocated devices is free */
  withheld(node) {
    return this.#withheld.get(node.name);
  }

  /** Links to the page of a domain, and says if it is due for service. An empty path gives nothing. */
  link(path) {
    const due = this.domain(path)?.due;
    return path && [
      Object.assign(link(this.nameOf(path), 'domain', { domain: this.nameOf(path) }), { className: 'name' }),
      due && [' ', h('span', { className: 'due', title: causeOf(due) }, 'due for service')],
    ];
  }
}

const causeOf = ({ cause = 'SERVICE', reason, nodes }) => `${sentence(cause)} of ${plural(nodes, 'node')}${reason ? `: ${reason}` : ''}`;

/** Says why and from when a domain is due for service. */
export function describeDue(due) {
  const begun = Date.parse(due.from) <= Date.now();
  const cause = due.cause === 'MAINTENANCE' ? link(causeOf(due), 'maintenance', { maintenance: due.reason }) : causeOf(due);
  return [cause, due.from && (begun ? [', began ', age(due.from), ' ago'] : [', begins ', age(due.from)])];
}

/** Returns whether a node is in the domain with this path, or in one inside it. */
export const isIn = (node, path) => `${node.domain}/`.startsWith(`${path}/`);
