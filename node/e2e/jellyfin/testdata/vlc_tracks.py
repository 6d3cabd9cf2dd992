"""Plays a URL with libVLC 3, and prints the type, number and language of its audio and subtitle tracks.
Without a URL, it only checks that libVLC is installed."""

import ctypes
import ctypes.util
import re
import sys
import threading

POINTER = ctypes.c_void_p
TIME_CHANGED, ENDED, FAILED = 267, 265, 266  # libvlc_event_e


class Track(ctypes.Structure):
    pass


Track._fields_ = [("id", ctypes.c_int), ("name", ctypes.c_char_p), ("next", ctypes.POINTER(Track))]
library = ctypes.CDLL(ctypes.util.find_library("vlc") or "libvlc.so.5")


def vlc(name: str, *args: object, result: type = POINTER) -> object:
    function = getattr(library, "libvlc_" + name)
    function.restype = result
    value = function(*args)
    return POINTER(value) if result is POINTER else value


options = [b"--vout=dummy", b"--aout=dummy", b"--quiet", b"--ignore-config"]
instance = vlc("new", len(options), (ctypes.c_char_p * len(options))(*options))
if not instance or len(sys.argv) < 2:
    sys.exit(0 if instance else 1)

player = vlc("media_player_new_from_media", vlc("media_new_location", instance, sys.argv[1].encode()))
started = threading.Event()


@ctypes.CFUNCTYPE(None, ctypes.POINTER(ctypes.c_int64), POINTER)
def on_event(event: object, _: object) -> None:
    if event[0] & 0xFFFFFFFF != TIME_CHANGED or event[2] > 0:  # the type, and the time in milliseconds
        started.set()


for kind in (TIME_CHANGED, ENDED, FAILED):
    vlc("event_attach", vlc("media_player_event_manager", player), kind, on_event, None)
vlc("media_player_play", player)
if not started.wait(60):
    sys.exit("it does not play")
for label, getter in (("Audio", "audio_get_track_description"), ("Subtitle", "video_get_spu_description")):
    track = vlc(getter, player, result=ctypes.POINTER(Track))
    while track:
        if track[0].id >= 0:
            print(label, track[0].id, *re.findall(r"\[(\w+)\]", track[0].name.decode()))
        track = track[0].next
vlc("media_player_stop", player)
