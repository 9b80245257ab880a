// Turns the API's problem documents, which are written for programs and logs, into sentences.
import { capitalized, withLocalTimes } from './format.js';

/** The API words most refusals as `SUBJECT: FOUND (expected: WANTED)`, after the line of a file or the name of an object. */
const REFUSAL = /^(?:body:(\d+): )?(?:"?\w+\/[^:]*: (?=\w+: ))?(?:(.*?): )?(.*?)(?: \(expected: (.*)\))?$/s;

const closed = (text) => (/[.?!]$/.test(text) ? text : `${text}.`);
/** `groups[0].resources.timeLimit` becomes "time limit". */
const fieldName = (path) => (path.includes(' ') ? path : path.replaceAll(/\[\d+]/g, '').split('.').at(-1).replace(/Millis$/, '')
  .replaceAll(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`).trim());

function sentences({ code, detail }) {
  const [, , subject = '', found, wanted] = REFUSAL.exec(detail);
  const value = `“${found.replace(/^"(.*)"$/s, '$1')}”`;
  const expected = wanted && `Surestate expects ${wanted.replace(/, or \?\w+=.*/s, '')}`;
  switch (code) {
    case 'UNAUTHENTICATED': return ['The server does not accept this token', 'It may have expired or been revoked'];
    case 'PERMISSION_DENIED': return ['You may not do this', found];
    case 'ALREADY_EXISTS': return ['This name is taken', 'Choose another'];
    case 'GENERATION_MISMATCH': return ['Somebody has changed this meanwhile', 'Go back and look at it again'];
    case 'NOT_LEADER': case 'UNAVAILABLE': case 'DEADLINE_EXCEEDED':
      return ['The cluster cannot answer right now', `It reports “${[subject, found].filter(Boolean).join(': ')}”`];
    case 'NOT_FOUND': return wanted ? [`There is no ${fieldName(subject)} ${value}`] : [detail];
    case 'INVALID_ARGUMENT':
      if (!subject || !wanted) return [detail.replace(/^body:\d+: /, '')];
      return [/^(absent|missing|nothing|empty)$/.test(found) ? `${fieldName(subject)} is missing` : `${fieldName(subject)} cannot be ${value}`, expected];
    default: return [[subject, found].filter(Boolean).join(': '), expected];
  }
}

/** @param {{code?: string, detail: string}} problem */
export const describeProblem = (problem) => withLocalTimes(sentences(problem).filter(Boolean).map(capitalized).map(closed).join(' '));

/** Returns the line of the submitted text that a problem is about. @returns {string | undefined} */
export const lineOf = ({ detail }) => REFUSAL.exec(detail)[1];
