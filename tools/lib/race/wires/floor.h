// floor.c: a ticket, a key, whether it writes, and the value, in both directions.
static void floorSend(Client *client) {
  add(out(client->link), (uint32_t[]){client->ticket, client->key, writes(client)}, 12);
  if (writes(client)) add(out(client->link), value(client), VALUE);
}

static size_t floorTake(Link *link, Byte *at, size_t size) {
  uint32_t head[3];
  if (size < 12 || (memcpy(head, at, 12), size < (head[2] ? 12 : 12 + VALUE))) return 0;
  if (head[2])
    succeeded(holder(link, head[0]));
  else
    fetched(holder(link, head[0]), (Bytes){at + 12, VALUE}, 0);
  return head[2] ? 12 : 12 + VALUE;
}
