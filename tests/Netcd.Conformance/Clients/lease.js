// Holds a lease with npm's etcd3 as root, and otherwise only runs CODE. Prints "held", and then "renewed" or "lost" once
// a renewal has failed.
// usage: lease.js PORT CODE
const { Etcd3 } = require('etcd3');

const client = new Etcd3({ hosts: `127.0.0.1:${process.argv[2]}`, auth: { username: 'root', password: 'secret' } });
const end = (word) => { console.log(word); process.exit(); };

const lease = client.lease(10);
lease.on('lost', () => end('lost'));
lease.once('keepaliveFailed', () => lease.on('keepaliveSucceeded', () => end('renewed')));
lease.once('keepaliveSucceeded', () => console.log('held'));
new Function('client', process.argv[3])(client);
