#!/usr/bin/env python3
"""Packs a data directory with albums that are linked, shared and rated: make.py OLDER RELEASE ARCHIVE.tar.gz

OLDER is the program of commit 6828c17 and RELEASE that of 9fdd3fb, whose upgrade empties some links. The archive has data/,
and answers.json with what RELEASE answered. alice is the administrator.
"""
import base64, contextlib, json, os, re, struct, subprocess, sys, tarfile, tempfile, time, urllib.error, urllib.request

BASE, PASSWORD = "http://127.0.0.1:18000", "wonderland 1865"
older, release, archive = (os.path.abspath(name) for name in sys.argv[1:])
work = tempfile.TemporaryDirectory()
os.chdir(work.name)
tokens: dict[str, str] = {}


def send(method: str, path: str, body: bytes | None = None, who: str = "alice", **headers: str):
    if who in tokens:
        headers["Authorization"] = "Bearer " + tokens[who]
    return urllib.request.urlopen(urllib.request.Request(BASE + path, body, {k.replace("_", "-"): v for k, v in headers.items()}, method=method))


def ask(method: str, path: str, body: object = None, who: str = "alice"):
    return json.loads(send(method, path, None if body is None else json.dumps(body).encode(), who, Content_Type="application/json").read() or "{}")


def serve(program: str) -> subprocess.Popen:
    flags = "--name release --http 127.0.0.1:18000 --gossip 127.0.0.1:17946 --peer 127.0.0.1:17947 --advertise 127.0.0.1 --reserve 100MB --capacity 1GB"
    node = subprocess.Popen([program, "serve", "--data", "data", *flags.split()], stdout=open("log", "w"), stderr=subprocess.STDOUT)
    while subprocess.run([program, "health", "127.0.0.1:18000", "--ready"], capture_output=True).returncode:
        time.sleep(0.2)
    time.sleep(8)  # the format level rises
    return node


def upload(path: str, data: bytes, **more: str) -> str:
    meta = {"filename": path.split("/")[-1], "relativePath": path, **more}
    text = ",".join(f"{name} {base64.b64encode(value.encode()).decode()}" for name, value in meta.items())
    headers = {"Tus_Resumable": "1.0.0", "Upload_Length": str(len(data)), "Upload_Metadata": text, "Content_Type": "application/offset+octet-stream"}
    return send("POST", "/files/", data, **headers).headers["Malla-Media-Id"]


def song(path: str, **tags: object) -> str:
    names = {"artist": b"IART", "album": b"IPRD", "track": b"IPRT", "date": b"ICRD"}
    texts = {names[name]: (str(value).encode() + b"\0\0")[: len(str(value)) // 2 * 2 + 2] for name, value in tags.items()}
    info = b"INFO" + b"".join(name + struct.pack("<I", len(text)) + text for name, text in texts.items())
    sound = (path.encode() * 1600)[:1600]
    body = b"WAVEfmt " + struct.pack("<IHHIIHH", 16, 1, 1, 8000, 16000, 2, 16) + b"LIST" + struct.pack("<I", len(info)) + info
    body += b"data" + struct.pack("<I", len(sound)) + sound
    return upload(path, b"RIFF" + struct.pack("<I", len(body)) + body)


def film(path: str) -> str:
    subprocess.run(["ffmpeg", "-v", "error", "-y", "-f", "lavfi", "-i", "color=s=32x32:r=5:d=1", "-metadata", "comment=" + path, "film.mp4"], check=True)
    return upload(path, open("film.mp4", "rb").read())


def album_of(item: str) -> str:
    time.sleep(3)  # tags are derived
    return ask("GET", f"/media/{item}/info")["album_id"]


def link(**what: object) -> str:
    return "/w/" + ask("POST", "/shares", {**what, "expires_at": "never"})["page"].rstrip("/").split("/")[-1]


def ids(path: str, who: str = "alice") -> list[str]:
    return [item["id"] for item in ask("GET", path, who=who)["items"] or []]


def given(page: str) -> list[str]:
    """The files that a visitor of a link can download."""
    found = []
    for item in ids("/media"):
        with contextlib.suppress(urllib.error.HTTPError):
            send("GET", f"{page}/media/{item}", who="nobody").read()
            found.append(item)
    return found


node = serve(older)
ask("POST", "/auth/setup", {"token": re.search(r"setup=(\S+)", open("log").read())[1], "username": "alice", "password": PASSWORD})
ask("POST", "/auth/signup", {"username": "bob", "password": PASSWORD + " too"})
for name, password in ("alice", PASSWORD), ("bob", PASSWORD + " too"):
    tokens[name] = ask("POST", "/auth/login", {"username": name, "password": password})["access_token"]
early = [
    [song(f"Music/Open Stage/{n}.wav", artist=artist, album="Open Stage", track=n) for n, artist in ((1, "Ada"), (2, "Ben"), (3, "Cem"))],
    [song(f"Music/Planets/CD {n}/1.wav", artist="Holst", album=f"Planets (Disc {n})", track=1) for n in (1, 2)],
    [song(f"Music/Duets/{n}.wav", artist=artist, album="Duets", track=n) for n, artist in ((1, "Ada feat. Ben"), (2, "Ada"), (3, "Ada"))],
    [song(f"Music/Lone/{n}.wav", album="Lone", track=n) for n in (1, 2)],
]
links = [link(album=album_of(songs[0])) for songs in early]
meant = {path: given(path) for path in links}
node.terminate()
node.wait()

node = serve(release)
demos = [song(f"Music/Demos {year}/{n}.wav", artist="Otters", album="Demos", track=n, date=year) for year in (2024, 2026) for n in (1, 2)]
untagged = [song(f"Choir/Concert/0{n} Piece.wav") for n in (1, 2)]
guest = [song(f"Music/Blue/{n}.wav", artist=artist, album="Blue", track=n) for n, artist in ((1, "Eva"), (2, "Eva"), (3, "Bob"))]
for item in demos[0], demos[2], untagged[0], guest[0]:
    links.append(link(album=album_of(item)))
for item in demos[2], untagged[0]:
    ask("POST", f"/albums/{album_of(item)}/grants", {"user": "bob"})
    ask("PUT", f"/albums/{album_of(item)}/taste", {"favourite": True, "rating": 80})
upload("Series/Sea/tvshow.nfo", b"<tvshow><title>The Sea</title><year>2001</year><mpaa>TV-PG</mpaa></tvshow>", beside="true")
episodes = [film(f"Series/Sea/Season 1/Sea S01E0{n}.mp4") for n in (1, 2)]
heat = film("Films/Heat (1995)/Heat (1995).mp4")
ask("PATCH", "/media", {"media": episodes, "tags": {"genre": "Drama"}})
ask("PATCH", "/media/" + demos[0], {"tags": {"title": "First Take"}})
ask("PUT", f"/media/{heat}/taste", {"favourite": True})
playlist = ask("POST", "/playlists", {"name": "Evening", "media": [demos[3], heat, untagged[0]]})["id"]
links += [link(playlist=playlist), link(media=[heat])]
ask("POST", "/convert", {"input_file": heat, "output_format": "mkv"})
time.sleep(10)

series = ask("GET", "/series")["series"][0]["id"]
lists = ["/media?playlist=" + playlist, "/media?series=" + series, "/media?favourite=true", "/media?q=first+take", "/media?q=drama", "/media?kind=video"]
lists += ["/media?album=" + album_of(item) for item in (demos[0], demos[2], untagged[0])]
answers = {
    "links": {path: given(path) for path in links},
    "before_release": meant,
    "alice": {path: ids(path) for path in lists},
    "bob": {path: ids(path, "bob") for path in ["/media?whose=all"]},
    "favourite_albums": [album["id"] for album in ask("GET", "/albums?favourite=true")["albums"]],
}
node.terminate()
node.wait()
json.dump(answers, open("answers.json", "w"), indent=1)
os.remove("data/raft/ballast")
with tarfile.open(archive, "w:gz") as packed:
    packed.add("data")
    packed.add("answers.json")
