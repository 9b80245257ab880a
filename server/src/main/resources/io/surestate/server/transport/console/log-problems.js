// Says why a request for a log has failed.

/** Returns whether the job, the attempt or its output does not exist, or not yet. */
export const isAbsence = (error) => error.status === 404 || error.status === 409;

/** Returns a sentence for people. @param {string} absent is the sentence for an absence */
export function problem(error, absent) {
  if (error.status === 403) return 'You may not read the logs of this job.';
  if (isAbsence(error)) return absent;
  if (!error.status) return 'The server does not answer.';
  return `The log cannot be read: ${error.message.replace(/ \(expected: .*|\.$/s, '')}.`;
}
