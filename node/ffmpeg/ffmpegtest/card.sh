# The ffmpeg of a pretended graphics card. Software does the work. card.go sets $real and $card, and explains the switches.
[[ " $* " =~ _(nvenc|qsv|vaapi)\ |\ -hwaccel ]] || exec "$real" "$@"
all=" $* "
source "$card/options"

fail() {
    echo "[card @ 0x1] $*" >&2
    exit 1
}

# is reports whether a switch is on for this run.
is() {
    local pattern
    [[ -e $card/$1 ]] && read -r pattern <"$card/$1" && [[ $all =~ $pattern ]]
}

if [[ $all == *" -gpu list "* ]]; then
    is no_driver && fail "Cannot load libcuda.so.1"
    for device in "$card"/root/dev/nvidia[0-9]; do echo "[card @ 0x1] [ GPU #${device: -1} - < Pretended > has Compute SM 8.6 ]" >&2; done
    exit 1
fi

encoder= device=0 decodes=
[[ $all =~ \ ([a-z0-9]+_(nvenc|qsv|vaapi))\  ]] && encoder=${BASH_REMATCH[1]}
[[ $all =~ (-gpu\ |-hwaccel_device[:0-9]*\ |vaapi=card:[^ ]*renderD)([0-9]+) ]] && device=${BASH_REMATCH[2]}
[[ $all == *" -hwaccel"* ]] && decodes=1
echo "$all ${!CUDA_*} ${!LIBVA_*}" >>"$card/runs"

# checkOption fails unless the real encoder takes an option with that value.
checkOption() {
    local known=${own[$encoder $1]} whole=${2%%.*} least most names
    read -r least most names <<<"$known"
    [[ " $names " == *" $2 "* ]] || { [[ $whole =~ ^-?[0-9]+$ ]] && ((least <= whole && whole <= most)); } || fail "Error setting option $1 to value $2."
}

# rewrite sets filter to the software filters that stand for a chain.
rewrite() {
    local before=${1%%hwdownload*}
    if [[ $decodes ]]; then
        [[ $1 =~ hwdownload,format=(nv12|p010le) && $before =~ ^((setparams|trim|scale_vaapi|scale_cuda|tonemap_vaapi)=[^,]*,)*$ ]] ||
            fail "Impossible to convert between the formats"
    elif [[ $1 =~ hwdownload|_vaapi=|_cuda= ]]; then
        fail "The input must have a hardware frame reference."
    fi
    filter=$1
    if [[ $filter =~ scale_(vaapi|cuda)=w=([0-9]+):h=([0-9]+) ]]; then
        local with="scale=${BASH_REMATCH[2]}:${BASH_REMATCH[3]}:flags=bilinear,format=yuv420p|yuv420p10le" found=${BASH_REMATCH[0]}
        is bad_scaler && with+=",hflip"
        filter=${filter/$found/$with}
    fi
    if [[ $filter =~ tonemap_vaapi=[^,]* ]]; then
        local with="scale=in_color_matrix=bt2020,format=gbrp16le,lut3d=file=tone.cube,scale=out_color_matrix=bt709" found=${BASH_REMATCH[0]}
        is other_curve && with+=",format=yuv420p,lutyuv=y=val+8"
        is no_tone_mapping && with=null
        filter=${filter/$found/$with}
    fi
    if is bad_decoder; then filter=${filter/hwdownload/lutyuv=y=val+1}; else filter=${filter/hwdownload/null}; fi
    if [[ $encoder && $2 != -vf ]]; then
        [[ $encoder != *_vaapi || ($filter == *,hwupload && $all == *" -filter_hw_device "*" -noautoscale "*) ]] ||
            fail "Impossible to convert between the formats"
        filter=${filter%,hwupload}
        filter+=",sidedata=delete:MASTERING_DISPLAY_METADATA,sidedata=delete:CONTENT_LIGHT_LEVEL"
        is pads && filter+=",pad=iw:ceil(ih/16)*16"
        is wrong_pictures && filter+=",vflip,negate"
    fi
}

case $encoder in
h264_*) software=(libx264 -preset ultrafast -sc_threshold 0) ;;
hevc_*) software=(libx265 -preset ultrafast -x265-params log-level=error:info=0:pools=1:scenecut=0:hdr10=0:open-gop=0) ;;
vp9_*) software=(libvpx-vp9 -deadline realtime -cpu-used 8 -b:v 0) ;;
av1_*) software=(libsvtav1 -preset 12) ;;
esac
software+=(-g 12)
is other_header && software+=(-refs 3)
[[ $encoder == h264_* && ($encoder != *_vaapi || $all == *" -i_qfactor"*) ]] && software+=(-x264-params stitchable=1) # VA-API has its quantizer there

args=()
while (($#)); do
    name=${1#-} name=${name%%:*}
    case $1 in
    "$encoder") args+=("${software[@]}") ;;
    -hwaccel* | -init_hw_device | -filter_hw_device | -i_q*) shift ;;
    -c:[0-9]) shift ;;
    -filter:v* | -vf)
        rewrite "$2" "$1"
        args+=("$1" "$filter") && shift
        ;;
    -pix_fmt*)
        [[ ! $encoder || " ${own[$encoder pixels]} " == *" $2 "* ]] || fail "Invalid pixel format $2."
        args+=("$1")
        ;;
    -cq | -global_quality*)
        [[ $1 == -cq ]] && checkOption cq "$2"
        crf=$2
        [[ $encoder == @(vp9|av1)_vaapi ]] && crf=$((crf / 4))
        is coarse && crf=$((crf + 8))
        args+=(-crf "$((crf > 51 ? 51 : crf))") && shift
        ;;
    -b:v) if is high_rates && [[ $2 != 0 ]]; then args+=(-qp 1) && shift; else args+=("$1"); fi ;;
    -compression_level*) shift ;;
    -?*)
        if [[ $encoder && ${own[$encoder $name]} ]]; then
            checkOption "$name" "$2" && shift
        elif [[ $encoder && $foreign == *" $name "* ]]; then
            fail "Codec AVOption $name is not an option of $encoder."
        else
            args+=("$1")
        fi
        ;;
    *) args+=("$1") ;;
    esac
    shift
done

[[ $ONLY_CHECK ]] && exit
is no_driver && fail "Failed to initialise VAAPI connection: -1 (unknown libva error)."
is fails && fail "Failed to end picture encode issue: 1 (operation failed)."
is hangs && exec sleep 3600
is chatters && echo "mesa: error while reading the configuration, invalid data" >&2
is large_only && [[ $all =~ size=([0-9]+)x ]] && ((BASH_REMATCH[1] < 384)) && fail "Hardware does not support encoding at this size."

if [[ $encoder ]]; then
    sessions=3 # as old drivers for GeForce cards allow
    is full_memory && sessions=1
    until [[ $session ]]; do
        ((sessions--)) || fail "OpenEncodeSessionEx failed: out of memory (10)"
        exec 9>"$card/session-$device-$sessions"
        flock -n 9 && session=1
    done
    if is waits; then flock -s "$card/gate" true; fi
fi
exec "$real" "${args[@]}"
