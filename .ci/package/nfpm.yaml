# The package definition for .ci/package/release, which first puts all these files into one directory.
name: malla
arch: ${ARCH}
version: ${VERSION}
section: video
priority: optional
maintainer: The malla authors <malla@localhost>
description: |
  Media library that runs as a mesh of identical nodes.
  Upload, convert, share and play audio and video, on one machine or on many.
  There is no database, message broker or object store to install.
license: Apache-2.0
contents:
  - {src: usr, dst: /usr, type: tree}
  - {src: _malla, dst: /usr/share/zsh/vendor-completions/_malla, packager: deb}
  - {src: _malla, dst: /usr/share/zsh/site-functions/_malla, packager: rpm}
  - {src: _malla, dst: /usr/share/zsh/site-functions/_malla, packager: apk}
  - {src: malla.openrc, dst: /etc/init.d/malla, packager: apk, file_info: {mode: 0755}}
  # May contain the secret of the mesh.
  - {src: malla.env, dst: /etc/malla/malla.env, type: config|noreplace, file_info: {mode: 0600}}
scripts:
  postinstall: after-install
  preremove: before-remove
  postremove: after-remove
rpm:
  buildhost: localhost # for reproducible builds
overrides:
  deb:
    depends: [ffmpeg, passwd]
    recommends: [ca-certificates]
  rpm:
    # Fedora and its third-party repositories use different package names for FFmpeg.
    depends: [/usr/bin/ffmpeg, /usr/bin/ffprobe, /usr/sbin/useradd]
    recommends: [openh264] # ffmpeg-free needs it for H.264
  apk:
    depends: [ffmpeg]
apk:
  scripts:
    postupgrade: after-install
