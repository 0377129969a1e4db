// Runs the tests: compiles the files, grades them in a worker, and then searches for a story.
'use strict';

class Runner {
  /** The time limit for a run without progress. A slow machine can reach it too, so endless loops are detected by counting steps. */
  static PATIENCE_SECONDS = 30;

  /** The time limit of the search behind "So what?". The button promises 10 s, which include compiling and building the story. */
  static HARM_MILLIS = 8500;

  /** Number of the latest run. An earlier run must not change the page any more. */
  #latest = 0;

  /** The phase of the latest run: '' if it has ended, else 'compiling', 'grading', 'long runs', 'story' or 'harm'. */
  #phase = '';

  /** The second worker of "your own Raft"; undefined in the lessons' exercises, the ingress and the archive. @type {Program | undefined} */
  #assistant;

  /** @param {Workbench} bench */
  constructor(bench) {
    this.bench = bench;
    this.results = bench.results;
    this.grader = new Program(bench.program, Runner.PATIENCE_SECONDS);
    if (bench.program === 'raft' && bench.hasServers) this.#assistant = new Program(bench.program, Runner.PATIENCE_SECONDS);
    $('stop').onclick = () => this.stop();
  }

  get busy() {
    return this.#phase !== '';
  }

  /** Whether the run only searches for a story, which it adds to a verdict that is already shown. */
  get #hasVerdict() {
    return this.#phase === 'story' || this.#phase === 'harm';
  }

  /**
   * Compiles the present files, and loads them into the workers.
   * @param {() => boolean} stillWanted asked after the compilation
   * @returns {Promise<{errors: CompilerError[], open?: string[]}>}
   */
  async load(stillWanted) {
    const [compiled] = await Promise.all([this.bench.compiler.compile(textsOf(this.bench.files)), unpacked(this.grader.name)]);
    if (compiled.errors.length || !stillWanted()) return compiled;
    this.#assistant?.call('load', compiled.loadArguments).catch(reportAssistantFailure);
    return JSON.parse(await this.grader.call('load', compiled.loadArguments));
  }

  /** @param {string} args the arguments of ./lab, such as "1.2", or "" for all tasks */
  run(args) {
    this.results.fade();
    return this.#withCode('compiling', 'Compiling…', open => this.#grade(args, open));
  }

  /** Searches for the harm that a broken rule does, and adds its story to the verdict. @param {string} stage */
  searchHarm(stage) {
    return this.#withCode('harm', 'Searching for the harm, for at most 10 s…',
      async () => this.results.addHarm(JSON.parse(await this.grader.call('harm', [stage, Runner.HARM_MILLIS]))));
  }

  /** Begins a run, which loads the present files and then does some work. @param {(open: string[]) => Promise<void>} work */
  async #withCode(phase, status, work) {
    // Stopping terminates the worker, and a new one starts slowly. So an earlier run is stopped, but a check for compiler errors may finish.
    if (this.busy) this.#stopWorkers();
    const run = ++this.#latest;
    const current = () => run === this.#latest;
    this.#enter(phase, status);
    announce(status);
    try {
      const {errors, open = []} = await this.load(current);
      if (!current()) return;
      if (errors.length) this.results.showErrors(errors);
      else await work(open);
    } catch (failure) {
      if (!current()) return;
      this.#assistant?.stop();
      this.#explain(failure);
    } finally {
      if (current()) this.#enter('', '');
    }
  }

  /** Ends the present run, if there is one. */
  stop() {
    if (!this.busy) return;
    this.#latest++;
    this.#stopWorkers();
    if (this.#phase === 'long runs') this.results.addNote('You stopped the run, so this is not the final verdict.');
    else if (!this.#hasVerdict) this.results.say('', 'You stopped the run.');
    this.#enter('', '');
  }

  #stopWorkers() {
    this.grader.stop();
    this.#assistant?.stop();
  }

  async #grade(args, open) {
    this.#enter('grading', 'Testing…');
    const onProgress = step => this.#onProgress(step);
    const result = this.bench.program === 'raft'
      ? await gradeStages(this.grader, this.#assistant, args, onProgress)
      : JSON.parse(await this.grader.call('grade', [args], onProgress));
    this.bench.onVerdict(args, result, open);
    if (this.bench.program !== 'raft' && result.red?.length && !result.story) {
      this.#enter('story', 'Searching for a short run that shows the failure…');
      const story = JSON.parse(await this.grader.call('story', []));
      if (story) this.results.addStory(story);
    }
  }

  #onProgress({done, total, title, first}) {
    Object.assign($('progress'), {max: Math.max(1, total), value: done});
    $('status').textContent = title;
    if (first) {
      this.#phase = 'long runs';
      this.results.showFirst(first);
    }
  }

  #explain(failure) {
    if (this.#hasVerdict) {
      this.results.addNote(`The search for a short run that shows the failure was aborted. ${failure.message}`);
    } else if (failure instanceof Stuck) {
      const advice = 'This is not a verdict on your code. Run again, or download your file and run ./lab in a clone.';
      this.results.say('bad', 'The page has stopped the run.', el('p', {}, `${failure.message} ${advice}`));
    } else {
      this.results.say('bad', 'The run has failed without a verdict.', el('p', {className: 'lines'}, failure.message),
        el('p', {}, 'Run again. If this failure repeats, download your file and run ./lab in a clone.'));
    }
  }

  #enter(phase, status) {
    this.#phase = phase;
    $('status').textContent = status;
    $('progress').removeAttribute('value');
    if (!phase && document.activeElement === $('stop')) $('run').focus();
    $('running').hidden = !phase;
  }
}
