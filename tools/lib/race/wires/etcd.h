// etcd: gRPC on HTTP/2, with indexed headers as its own client has. 64 small requests always fit
// the server's window.
static void h2Frame(Link *link, int kind, int flags, uint32_t stream, Bytes payload) {
  big(out(link), payload.size, 3), big(out(link), kind << 8 | flags, 2), big(out(link), stream, 4),
      add(out(link), payload.at, payload.size);
}

static void h2Header(Link *link, Bytes *to, int slot, const char *name, const char *words) {
  if (link->known[slot]) return big(to, 128 | (62 + link->headers - link->known[slot]), 1);
  link->known[slot] = ++link->headers;
  PRINT(to, "\x40%c%s%c%s", (int)strlen(name), name, (int)strlen(words), words);
}

static void etcdHello(Link *link) {
  PRINT(out(link), "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
  h2Frame(link, 4, 0, 0, text("")), h2Frame(link, 8, 0, 0, (Bytes){(Byte[]){0x7f, 0, 0, 0}, 4});
}

static void etcdSend(Client *client) {
  static const char *paths[] = {"/etcdserverpb.KV/Range", "/etcdserverpb.KV/Put",
                                "/etcdserverpb.KV/Txn"};
  SCRATCH(headers);
  SCRATCH(message);
  SCRATCH(data);
  Link *link = client->link;
  int method = writes(client) + (client->step == SWAP);
  big(&headers, 0x8386, 2), h2Header(link, &headers, method, ":path", paths[method]),
      h2Header(link, &headers, 3, ":authority", "127.0.0.1");
  h2Header(link, &headers, 4, "content-type", "application/grpc"),
      h2Header(link, &headers, 5, "te", "trailers");
  nested(&message, 1, text(client->name));
  if (writes(client))
    nested(&message, 2, (Bytes){value(client), VALUE});
  else if (!asksMajority(client))
    number(&message, 7, 1);  // serializable
  if (client->step == SWAP) {
    SCRATCH(compare);
    number(&compare, 2, 2), nested(&compare, 3, text(client->name)),
        number(&compare, 6, client->version);
    wrap(&message, 2), wrap(&message, 2), nested(&message, 1, compare);
  }
  big(&data, message.size, 5), add(&data, message.at, message.size);
  h2Frame(link, 1, 4, 2 * client->ticket - 1, headers),
      h2Frame(link, 0, 1, 2 * client->ticket - 1, data);
}

static size_t etcdTake(Link *link, Byte *at, size_t size) {
  if (size < 9 || size < 9 + fromBig(at, 3)) return 0;
  Bytes payload = {at + 9, fromBig(at, 3)};
  int kind = at[3], flag = at[4] & 1, stream = fromBig(at + 5, 4);
  Client *client = stream ? holder(link, (stream + 1) / 2) : NULL;
  if (kind == 4 && !flag) h2Frame(link, 4, 1, 0, text("")), greeted(link);
  if (kind == 6 && !flag) h2Frame(link, 6, 1, 0, payload);
  if (!client || client->answered) return 9 + payload.size;
  if (kind == 0 && payload.size >= 5) {
    Bytes message = {payload.at + 5, payload.size - 5};
    client->answered = true;
    if (!writes(client))
      fetched(client, field(field(message, 2), 5), field(field(message, 2), 3).size);
    else if (client->step != SWAP || field(message, 2).size)
      succeeded(client);
    else
      refused(client, text("the comparison failed"));
  } else if (kind == 3 || (kind == 1 && flag))
    client->answered = true, refused(client, text("a gRPC error"));
  return 9 + payload.size;
}
