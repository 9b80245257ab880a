// The server's sums of what jobs have held and used, which `ssctl usage` prints too.
import { pages } from './api.js';
import { localTime } from './format.js';
import { numeric } from './table.js';

const HOUR_MS = 3_600_000;

export const HOUR_COLUMNS = {
  'Device-hours': numeric((row) => row.devices),
  'Device-hours used': numeric((row) => row.used),
  'Core-hours': numeric((row) => row.cores),
};

/**
 * Reads `GET /v1/usage` in the browser's time zone. Each row has its key and its hours, and the largest comes first.
 * @returns {Promise<{rows: object[], caveat: string}>}
 */
export async function readSums(query, signal) {
  const rows = [];
  let caveats = [];
  for await (const page of pages('usage', { ...query, timeZone: Intl.DateTimeFormat().resolvedOptions().timeZone }, signal)) {
    rows.push(...(page.sums ?? []).map(({ key, amounts = {} }) => ({
      ...key,
      devices: (amounts.deviceMillisHeld ?? 0) / HOUR_MS,
      used: (amounts.deviceMillisUsed ?? 0) / HOUR_MS,
      cores: (amounts.cpuMillisHeld ?? 0) / HOUR_MS,
    })));
    caveats = [
      Date.parse(page.completeFrom) > query.startMillis && `The sums are complete from ${localTime(page.completeFrom)}.`,
      page.approximate && 'The period cuts a half hour whose jobs were purged, and has a proportional part of it.',
      page.restricted && 'This is only the usage that you may see.',
    ];
  }
  return { rows: rows.sort((a, b) => b.devices - a.devices || b.cores - a.cores), caveat: caveats.filter(Boolean).join(' ') };
}
