// Plays each scene of scenes.mjs against Restate's server and against our node, and compares what the scene saw.
// ".ci/platforms restate" starts both servers. Usage: node compare.mjs SERVICES_MD [PART_OF_A_SCENE_NAME]
import { once } from "node:events";
import { readFileSync } from "node:fs";
import http from "node:http";
import http2 from "node:http2";
import { setTimeout as sleep } from "node:timers/promises";
import { createEndpointHandler } from "@restatedev/restate-sdk";
import { scenes } from "./scenes.mjs";

const SERVERS = [
  { name: "Restate", ingress: 8080, admin: 9070, registrations: Promise.resolve() },
  { name: "here", ingress: 28080, admin: 29070, registrations: Promise.resolve() },
];
const PATIENCE_MILLIS = 20_000;
const CONCURRENT_SCENES = 12;

const sortFields = (name, value) => (value?.constructor === Object ? Object.fromEntries(Object.entries(value).sort()) : value);

/** One scene's access to one server. */
class Stage {
  /** The observations of the scene, by label. */
  seen = new Map();

  constructor(server, number) {
    this.server = server;
    this.name = `Scene${number}`; // A service name that no other scene uses.
  }

  /** Records an observation. If the servers differ in it, `row` is the start of the row that says so. */
  see(label, value, row) {
    if (this.seen.has(label)) throw Error(`the label "${label}" is used twice`);
    const text = (JSON.stringify(value, sortFields) ?? "undefined")
      .replace(/\b(inv|dp|sign)_\w+/g, "$1_ID")
      .replace(/\d{4}-\d\d-\d\dT[\d:.]+(Z|\+00:00)/g, "TIME")
      .replace(/127\.0\.0\.1:\d+/g, "ADDRESS");
    this.seen.set(label, { text, row });
  }

  /** Sends a request. As an observation, the response lacks the wording of the server's own errors. */
  async request(port, method, path, body, headers = {}) {
    const isJson = body !== undefined && !Buffer.isBuffer(body);
    const response = await fetch(`http://127.0.0.1:${port}/${path}`, {
      method,
      headers: { ...(isJson && { "content-type": "application/json" }), ...headers },
      body: isJson ? JSON.stringify(body) : body,
      signal: AbortSignal.timeout(PATIENCE_MILLIS),
    });
    const { status } = response, text = await response.text(), header = (name) => response.headers.get(name);
    const json = text && header("content-type")?.includes("json") ? JSON.parse(text) : undefined;
    const isFromHandler = port === this.server.ingress && (response.ok || header("x-restate-error-source") === "invocation");
    const shown = response.ok ? (json ?? text) : [json?.code, json?.message];
    return { status, text, json, header, toJSON: () => (isFromHandler ? [status, shown] : status) };
  }

  call = (path, body, headers) => this.request(this.server.ingress, "POST", path, body, headers);
  get = (path, headers) => this.request(this.server.ingress, "GET", path, undefined, headers);
  admin = (method, path, body) => this.request(this.server.admin, method, path, body, { accept: "application/json" });
  attach = (id) => this.get(`restate/attach/${id}`);
  change = (id, action) => this.admin("PATCH", `invocations/${id}/${action}`);

  /** Starts a call without waiting for its output, and returns its id. */
  async send(path, body, { query = "", headers } = {}) {
    const response = await this.call(`${path}/send${query}`, body, headers);
    if (response.status !== 202) throw Error(`${path}/send: ${response.status} ${response.text}`);
    return response.json.invocationId;
  }

  /** Serves the services at a free port, and returns the URI and a function that replaces the services. */
  async serve(services, { http1, ...options } = {}) {
    let handler;
    const replace = (next) => (handler = createEndpointHandler({ services: next, logger: () => {}, ...options }));
    replace(services);
    const server = (http1 ? http : http2).createServer((...exchange) => handler(...exchange));
    await once(server.listen(0, "127.0.0.1"), "listening");
    return { uri: `http://127.0.0.1:${server.address().port}`, replace };
  }

  /** Changes the deployments, one request at a time, because Restate refuses some concurrent changes. */
  configure(method, path, body) {
    const response = this.server.registrations.then(() => this.admin(method, path, body));
    this.server.registrations = Promise.allSettled([response]);
    return response;
  }

  register = (body) => this.configure("POST", "deployments", body);

  /** Serves and registers the services. */
  async deploy(services, fields, options) {
    const endpoint = await this.serve([services].flat(), options);
    const response = await this.register({ uri: endpoint.uri, ...fields });
    if (response.status !== 201) throw Error(`registration: ${response.status} ${response.text}`);
    return { ...endpoint, id: response.json.id };
  }

  /** Returns the status of a call, which Restate offers only through SQL. */
  async status(id) {
    if (this.server.name === "here") return (await this.admin("GET", `invocations/${id}`)).json.status;
    const { json } = await this.admin("POST", "query", { query: `select status from sys_invocation where id = '${id}'` });
    return json.rows[0]?.status.replace("ready", "backing-off"); // Restate queues a call during a long retry delay.
  }

  /** Returns whether the condition comes true in time. */
  async until(condition, millis = PATIENCE_MILLIS) {
    for (const end = Date.now() + millis; Date.now() < end; await sleep(200)) {
      if (await condition()) return true;
    }
    return false;
  }

  /** Waits until a call has the status. */
  async reach(id, status) {
    if (!(await this.until(async () => (await this.status(id)) === status))) {
      throw Error(`the call is ${await this.status(id)}, not ${status}`);
    }
  }
}

/** Plays a scene against both servers, and returns its faults and the rows that it has confirmed. */
async function compare(play, number, rows) {
  const stages = SERVERS.map((server) => new Stage(server, number));
  const ends = await Promise.allSettled(stages.map(play));
  const faults = ends.flatMap((end, i) => (end.reason ? [`${SERVERS[i].name}: ${end.reason.message}`] : []));
  const confirmed = new Set(), [theirs, ours] = stages.map((stage) => stage.seen);
  if (theirs.size === 0) faults.push("the scene has observed nothing");
  for (const label of new Set([...theirs.keys(), ...ours.keys()])) {
    const { row } = theirs.get(label) ?? ours.get(label);
    const [their, our] = [theirs, ours].map((seen) => seen.get(label)?.text);
    const both = `\n      Restate: ${their}\n      here:    ${our}`;
    if (process.env.VERBOSE) console.log(`    ${label}${both}`);
    if (!row) {
      if (their !== our) faults.push(`${label}: the servers differ${both}`);
    } else if (their === our) {
      faults.push(`${label}: the servers agree, but the scene names the row "${row}"${both}`);
    } else if (rows.filter((text) => text.startsWith(row)).length !== 1) {
      faults.push(`${label}: not exactly one row starts with "${row}"${both}`);
    } else {
      confirmed.add(row);
    }
  }
  return { faults, confirmed, observations: theirs.size };
}

const [manual, filter = ""] = process.argv.slice(2);
const table = readFileSync(manual, "utf8");
const rows = table.split("\n").filter((line) => line.startsWith("| ")).map((line) => line.slice(2));
const queue = Object.entries(scenes).filter(([name]) => name.includes(filter)).entries();
const results = [];
await Promise.all(Array.from({ length: CONCURRENT_SCENES }, async () => {
  for (const [number, [name, play]] of queue) {
    const result = await compare(play, number, rows);
    const verdict = result.faults.length ? "FAILED" : result.confirmed.size ? "listed" : "equal ";
    console.log([`${verdict}  ${name}`, ...result.faults].join("\n    "));
    results.push({ ...result, verdict });
  }
}));
const count = (verdict) => results.filter((result) => result.verdict.trim() === verdict).length;
console.log(`\n${results.length} scenes with ${results.reduce((sum, result) => sum + result.observations, 0)} observations:`,
  `${count("equal")} are equal, ${count("listed")} differ as ${new Set(results.flatMap((result) => [...result.confirmed])).size}`,
  `rows of the manual say, and ${count("FAILED")} failed.`);
process.exit(results.length > 0 && count("FAILED") === 0 ? 0 : 1);
