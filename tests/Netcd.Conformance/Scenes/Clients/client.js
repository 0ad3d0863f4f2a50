// npm's etcd3, which makes the calls given on standard input. ScriptClient.cs describes the lines.
// usage: client.js ENDPOINT,... CA-FILE PASSWORD CALL-SECONDS
const fs = require('node:fs');
const readline = require('node:readline');
const { Etcd3 } = require('etcd3');

const [endpoints, caFile, password, callSeconds] = process.argv.slice(2);
const client = new Etcd3({
  hosts: endpoints.split(','),
  credentials: caFile ? { rootCertificate: fs.readFileSync(caFile) } : undefined,
  auth: password ? { username: 'root', password } : undefined,
  defaultCallOptions: (context) => (context.isStream ? {} : { deadline: Date.now() + 1000 * callSeconds }),
});

const say = (...fields) => console.log(fields.join('\t'));
const calls = {
  put: async (number, key, value) => { await client.put(key).value(value); return ''; },
  get: async (number, key) => (await client.get(key).string()) ?? '',
  lease: async (number, key, seconds) => { await client.lease(Number(seconds)).put(key).value('held'); return key; },
  lock: async (number, name, seconds) => { await client.lock(name).ttl(Number(seconds)).acquire(); return name; },
  watch: (number, prefix, revision) => new Promise((resolve, reject) => {
    const watcher = client.watch().prefix(prefix).startRevision(revision).watcher();
    watcher.on('put', (pair) => say('event', number, pair.key.toString(), pair.mod_revision));
    watcher.on('error', reject);
  }),
};

readline.createInterface({ input: process.stdin }).on('close', () => process.exit()).on('line', async (line) => {
  const [name, number, ...fields] = line.split('\t');
  try {
    say('done', number, await calls[name](number, ...fields));
  } catch (problem) {
    say('failed', number, problem.message.replace(/\s+/g, ' '));
  }
});
