// Says why a request for a log has failed.

/** Returns whether the job, the attempt or its output does not exist, or not yet. */
export const isAbsence = (error) => error.status === 404 || error.status === 409;

/** Returns a sentence for people. @param {string} absent is the sentence for an absence */
export const problem = (error, absent) => (isAbsence(error) ? absent : error.message);
