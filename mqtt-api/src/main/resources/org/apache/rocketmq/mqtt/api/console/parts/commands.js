// SPDX-License-Identifier: Apache-2.0
/** What a user types to connect to a listener. */

/** @typedef {{scheme: string, host: string, port: string, path: string, login: string, needsCertificate: boolean}} Target */
/** @typedef {{topic: string, user: string, client: string}} Choices */

/** One word for a POSIX shell. @param {string} text */
const quoted = (text) => (/^[\w./:@-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`);

/** @param {Target} target */
export const addressOf = ({ scheme, host, port, path }) => `${scheme}://${host.includes(':') ? `[${host}]` : host}:${port}${path}`;

/** None for protocols without a usual tool. @param {Target} target @param {Choices} choices */
export function commandsFor(target, choices) {
  if (['tcp', 'tls'].includes(target.scheme)) return mosquitto(target, choices);
  return ['ws', 'wss'].includes(target.scheme) ? [browser(target, choices)] : [];
}

function mosquitto({ scheme, host, port, login, needsCertificate }, { topic, user, client }) {
  const command = (tool, id, ...rest) =>
    [
      `${tool} -h ${quoted(host)} -p ${port}`,
      scheme === 'tls' && '--cafile ca.pem',
      needsCertificate && '--cert device.pem --key device.key',
      `-i ${quoted(id)}`,
      sendsPassword(login) && `-u ${quoted(user)} -P ${login === 'hmac' ? hmacOf(id) : secretOf(login)}`,
      `-t ${quoted(topic)}`,
      ...rest,
    ]
      .filter(Boolean)
      .join(' ');
  // With one client ID, the second command would disconnect the first.
  return [command('mosquitto_sub', `${client}-sub`, '-v'), command('mosquitto_pub', client, '-m hello')];
}

function browser(target, { topic, user, client }) {
  const login = sendsPassword(target.login) ? { username: user, password: secretOf(target.login) } : {};
  const options = Object.entries({ clientId: client, ...login }).map(([key, value]) => `${key}: ${JSON.stringify(value)}`);
  return [
    `const client = mqtt.connect(${JSON.stringify(addressOf(target))}, { ${options.join(', ')} });`,
    `client.on("message", (topic, payload) => console.log(topic, payload.toString()));`,
    `client.subscribe(${JSON.stringify(topic)});`,
  ].join('\n');
}

const sendsPassword = (login) => login !== 'anonymous' && login !== 'x509';

const secretOf = (login) => (login === 'jwt' ? 'TOKEN' : 'PASSWORD');

const hmacOf = (id) => `"$(printf %s ${quoted(id)} | openssl dgst -sha1 -hmac SECRET-KEY -binary | base64)"`;
