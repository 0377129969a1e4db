// Calls a function of a compiled program when programs.js sends a message. The build appends this script to each program.
(() => {
  /** The page shows only the end of what is printed, and a loop may print without end. */
  const MAX_PRINTED_CHARS = 20000;
  let printed = '';

  self.progress = json => postMessage({progress: JSON.parse(json)});
  self.printed = text => {
    printed += text;
    if (printed.length > 2 * MAX_PRINTED_CHARS) printed = printed.slice(-MAX_PRINTED_CHARS);
  };
  self.onmessage = ({data: {name, args}}) => {
    try {
      postMessage({result: self[name](...args), printed});
    } catch (failure) {
      postMessage({failure: String(failure?.message || failure), printed});
    }
    printed = '';
  };
})();
