// Grades the stages of "your own Raft" in a worker, the grader. In the stages of Raft, an assistant plays walks for it.
'use strict';

/**
 * Grades the stages. Workers of a page on a disk share no memory, so both work in short calls, and the page
 * carries the grader's position and the assistant's walks from one to the other.
 * @param {Program} grader
 * @param {Program | undefined} assistant a second program `raft` with the same classes; undefined for the ingress and the archive
 * @param {string} args the arguments of ./lab raft, such as "2" or "story 2", or "" for all stages
 * @param {(progress: object) => void} [onProgress]
 * @returns {Promise<Result>}
 */
async function gradeStages(grader, assistant, args, onProgress) {
  /** @type {{stage?: number, walk?: number, result?: Result}} */
  let state = JSON.parse(await grader.call('beginGrading', [args]));
  /** The assistant's answers that the grader has not received yet. @type {string[]} */
  const played = [];

  async function assist() {
    await assistant.call('beginAssisting', [args]);
    while (!state.result) {
      const walks = await assistant.call('assist', [state.stage, state.walk]);
      if (!walks) return;
      played.push(walks);
    }
  }

  // The assistant only saves time, so the verdict neither waits for it nor fails with it.
  if (assistant && !state.result) assist().catch(reportAssistantFailure);
  while (!state.result) state = JSON.parse(await grader.call('grade', [played.splice(0).join('\n')], onProgress));
  return state.result;
}

/** @param {Error} failure */
function reportAssistantFailure(failure) {
  if (!(failure instanceof Stopped)) console.warn('The second worker has failed, so the grader plays all walks itself.', failure);
}
