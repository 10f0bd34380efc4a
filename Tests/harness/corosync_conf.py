"""Writes corosync.conf and the authkey. No other test code writes node lists."""
import contextlib
import os

from harness import write_file

ENCRYPTED = {"totem.crypto_cipher": "aes256", "totem.crypto_hash": "sha256"}


def render(addresses, settings):
    """Returns the text of a corosync.conf.

    `addresses` maps each node to its addresses, one per link; node IDs follow its order. `settings` maps dotted keys, as in
    corosync-cmapctl, to values that extend or override the defaults.
    """
    tree = {"totem": {"version": 2, "cluster_name": "test", "transport": "knet"}, "nodelist": {}, "quorum": {"provider": "corosync_votequorum"}}
    for number, (name, links) in enumerate(addresses.items(), 1):
        tree["nodelist"][f"node/{name}"] = {"name": name, "nodeid": number} | {f"ring{link}_addr": each for link, each in enumerate(links)}
    for key, value in settings.items():
        *path, option = key.split(".")
        section = tree
        for name in path:
            section = section.setdefault(name, {})
        section[option] = value
    return "".join(f"{line}\n" for line in _lines(tree))


def _lines(section):
    """Sections that repeat are told apart by a suffix, as in `node/n1`, which is not written."""
    for name, value in section.items():
        if isinstance(value, dict):
            yield from (f"{name.partition('/')[0]} {{", *(f"    {line}" for line in _lines(value)), "}")
        else:
            yield f"{name}: {value}"


def write(directory, addresses, settings, key):
    """Writes corosync.conf into a directory, along with the authkey if the settings use that file."""
    write_file(f"{directory}/corosync.conf", render(addresses, settings))
    if settings.get("totem.crypto_hash", "none") == "none" or "totem.keyfile" in settings:
        with contextlib.suppress(FileNotFoundError):
            os.unlink(f"{directory}/authkey")
    elif not os.path.exists(f"{directory}/authkey"):
        with open(os.open(f"{directory}/authkey", os.O_WRONLY | os.O_CREAT, 0o400), "wb") as file:
            file.write(key)
