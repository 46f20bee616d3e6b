// Consul: HTTP/1.1, whose server takes one request of a connection at a time. So each client has
// its own.
static void consulSend(Client *client) {
  Bytes *to = out(client->link);
  PRINT(to, "%s /v1/kv/%s%s", writes(client) ? "PUT" : "GET", client->name,
        asksMajority(client)   ? "?raw&consistent"
        : client->step == READ ? "?raw"
                               : "");
  if (client->step == SWAP) PRINT(to, "?cas=%lu", client->version);
  PRINT(to, " HTTP/1.1\r\nHost: 127.0.0.1\r\n%s\r\n",
        writes(client) ? "Content-Length: 256\r\n" : "");
  if (writes(client)) add(to, value(client), VALUE);
}

static size_t consulTake(Link *link, Byte *at, size_t size) {
  Byte *start = find(at, size, "\r\n\r\n");
  if (!start) return 0;
  Byte *length = find(at, start - at, "Content-Length: "),
       *index = find(at, start - at, "X-Consul-Index: ");
  Bytes body = {start, length ? (size_t)atol((char *)length) : size - (start - at)};
  if (start + body.size > at + size) return 0;
  Client *client = clients + link->first;
  if (memcmp(at + 9, "200", 3) || (writes(client) && !find(body.at, body.size, "true")))
    refused(client, body);
  else if (writes(client))
    succeeded(client);
  else
    fetched(client, body, index ? atol((char *)index) : 0);
  return start + body.size - at;
}
