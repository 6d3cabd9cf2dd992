// @ts-check
// Spanish for the nodes' messages about uploads, folders and nodes; see messages-es.js.

export default {
  'a convert-only node serves no folders: choose another, or restart it with --no-convert-only':
    'un nodo de solo conversión no sirve carpetas: elige otro, o reinícialo con --no-convert-only',
  'no other node stores files: add one first': 'ningún otro nodo guarda archivos: añade antes uno',
  'no such node': 'ese nodo no existe',
  'the node serves the folder %s: move or remove that first (malla folders --help)':
    'el nodo sirve la carpeta {1}: muévela o quítala antes (malla folders --help)',
  'must be series, films, videos, album, audiobook or empty': 'debe ser series, films, videos, album, audiobook o quedar en blanco',
  'must be UTF-8 text': 'debe ser texto en UTF-8',
  'a key has %d bytes': 'una clave tiene {1} bytes',
  'a new node needs an id and a key of its own': 'un nodo nuevo necesita un id y una clave propios',
  'no such convert-only member': 'ese nodo de solo conversión no existe',
  'the mesh has %d convert-only nodes already: remove some with malla nodes forget':
    'la malla ya tiene {1} nodos de solo conversión: quita algunos con malla nodes forget',
  'this node was removed from the mesh, or was away for more than two weeks': 'este nodo se quitó de la malla, o estuvo ausente más de dos semanas',
  'the join code has expired, was revoked, or is unknown to this mesh': 'el código ha caducado, se revocó o no es de esta malla',
  'works only with convert_only: a code that gives the secret is valid for an hour':
    'solo vale para nodos de solo conversión: un código que entrega el secreto dura una hora',
  'and %d more': 'y {1} más',
  'format level %d requires all nodes to be upgraded: %s': 'el nivel de formato {1} exige actualizar todos los nodos: {+2}',
  'the nodes are about to agree on their new version: try again in a moment, or start them without --upgrade hold if they were started with it':
    'los nodos están a punto de acordar su nueva versión: inténtalo en un momento, o inícialos sin --upgrade hold si lo usaste',
  'this feature of the new version is held back by the upgrade setting: run malla settings upgrade=finish to enable it on all nodes; after that you cannot go back to the previous version':
    'el ajuste upgrade retiene esta función de la nueva versión: ejecuta malla settings upgrade=finish para activarla en todos los nodos; después no podrás volver a la versión anterior',
  'you already keep %d copies: remove some, or keep a copy of the folder that contains them':
    'ya mantienes {1} copias: quita algunas, o mantén una copia de la carpeta que las contiene',
  'the mesh has the only copies of files that are missing from this folder (%d): delete them first, also from the trash':
    'la malla tiene las únicas copias de archivos que faltan en esta carpeta ({1}): elimínalos antes, también de la papelera',
  'a temporary file needs a new id and bytes': 'un archivo temporal necesita un id nuevo y contenido',
  'backups have no temporary files': 'las copias de seguridad no incluyen archivos temporales',
  'replaced by a request with other options': 'se sustituyó por una petición con otras opciones',
  'temporary conversions work once all nodes are upgraded: until then, use malla put and malla convert':
    'las conversiones temporales funcionarán cuando todos los nodos estén actualizados: hasta entonces, usa malla put y malla convert',
  'the file was restored or deleted': 'el archivo se restauró o se eliminó',
  'an upload needs an id, an owner and a size': 'una subida necesita un id, un propietario y un tamaño',
  'another node has taken over this upload': 'otro nodo se ha hecho cargo de esta subida',
  'another user has an upload with that id': 'otro usuario tiene una subida con ese id',
  'chunks of the upload are missing in its record': 'faltan partes en el registro de la subida',
  '%q: must be true or false': '{1}: debe ser true o false',
  'this node does not make backups': 'este nodo no hace copias de seguridad',
  '%s does not answer, or runs an older malla: try again once it is connected (%v)':
    '{1} no responde o tiene una versión antigua de malla: reinténtalo cuando esté conectado ({2})',
  'join codes work only while most nodes are online: malla status shows which ones to start':
    'los códigos solo funcionan con la mayoría de los nodos en línea: malla status indica cuáles iniciar',
  'must be like https://media.example.org or http://nas:8000, with at most %d characters':
    'debe ser como https://media.example.org o http://nas:8000, con {1} caracteres como máximo',
  'this server is not a node that others can join': 'este servidor no es un nodo al que otros puedan unirse',
  'works only with convert_only: leave it out': 'solo vale para nodos de solo conversión: omítelo',
  'must be %s or %s': 'debe ser {+1} o {+2}',
  'these nodes were removed and know the current secret: %s. They can sign in as any user while the old sessions are valid, so choose %q (--end-sessions) to sign out all users, or %q (--keep-sessions) if you trust the owners of these nodes':
    'estos nodos se quitaron y conocen el secreto actual: {1}. Pueden entrar como cualquier usuario mientras valgan las sesiones antiguas, así que elige {2} (--end-sessions) para cerrarlas todas, o {3} (--keep-sessions) si confías en sus dueños',
  'this server is not one of two nodes': 'este servidor no es uno de dos nodos',
  'files of this folder have not been read yet (%d), and would leave the library: wait until they are copied, or set its copies to 0 first':
    'aún hay archivos de esta carpeta sin leer ({1}), y saldrían de la biblioteca: espera a que se copien, o pon antes sus copias a 0',
  'is %q, but there is no such user': 'es {1}, pero ese usuario no existe',
  'is missing: specify the user whose library gets the files': 'falta: indica el usuario cuya biblioteca recibe los archivos',
  'several nodes serve a folder %s: use its id': 'varios nodos sirven una carpeta {1}: usa su id',
  'this node cannot check whether the folder is writable': 'este nodo no puede comprobar si se puede escribir en la carpeta',
  'this node cannot check which files the other nodes have': 'este nodo no puede comprobar qué archivos tienen los demás',
  'a file changed while it was being copied': 'un archivo cambió mientras se copiaba',
  'compressed requests are not supported': 'no se admiten peticiones comprimidas',
  'has no boundary for multipart/form-data': 'no tiene el delimitador de multipart/form-data',
  'is empty: there is nothing in %q': 'no hay nada en {1}',
  'is missing: send the file in a part with this name': 'falta: envía el archivo en una parte con este nombre',
  'is too long: send the file in a part named %q': 'es demasiado largo: envía el archivo en una parte llamada {1}',
  'needs a filename': 'necesita un nombre de archivo',
  'send the file as multipart/form-data, in a part named %q': 'envía el archivo como multipart/form-data, en una parte llamada {1}',
  'the node that has this upload is not responding: try again in a moment': 'el nodo que tiene esta subida no responde: inténtalo en un momento',
  'this server does not accept temporary files': 'este servidor no admite archivos temporales',
  'only one node has this upload so far: keep the original, and try again later':
    'de momento solo un nodo tiene esta subida: conserva el original e inténtalo más tarde',
  'this node cannot reach most of the others, so the mesh cannot save changes or store this file safely: %s':
    'este nodo no llega a la mayoría de los demás, así que la malla no puede guardar cambios ni este archivo de forma segura: {+1}',
  'this node cannot reach most of the others, so the mesh cannot save changes or store this file safely: try again later. Only uploads from the web page, malla put, or the API with Prefer: respond-async can wait on a node':
    'este nodo no llega a la mayoría de los demás, así que la malla no puede guardar cambios ni este archivo de forma segura: inténtalo más tarde. Solo pueden esperar en un nodo las subidas de la página, de malla put o de la API con Prefer: respond-async',
  'this node cannot reach most of the others, so the mesh cannot save changes or store this file safely: use another node, or try again later. With the setting offline, uploads can wait on a node':
    'este nodo no llega a la mayoría de los demás, así que la malla no puede guardar cambios ni este archivo de forma segura: usa otro nodo o inténtalo más tarde. Con el ajuste offline, las subidas pueden esperar en un nodo',
  'the file is larger than the limit of %d bytes': 'el archivo supera el límite de {1} bytes',
  'this file needs %s of free space on the node that receives it, which has %s: free some, or use another node with --server. Deleted files are freed within minutes':
    'este archivo necesita {1} libres en el nodo que lo recibe, que tiene {2}: libera espacio o usa otro nodo. El de los archivos eliminados se libera en unos minutos',
  'must be from 1 to %d: send the last bytes of the file as the body': 'debe estar entre 1 y {1}: envía los últimos bytes del archivo en el cuerpo',
  'the mesh has not recorded this upload yet: convert the file when its upload is complete':
    'la malla aún no ha registrado esta subida: convierte el archivo cuando termine de subirse',
  'the upload is complete: convert its temporary file': 'la subida ha terminado: convierte su archivo temporal',
  'this needs an upload with a length and the metadata temporary, and without Upload-Concat':
    'hace falta una subida con tamaño y el metadato temporary, y sin Upload-Concat',
  'this works once all nodes are upgraded: until then, convert the file when its upload is complete':
    'funcionará cuando todos los nodos estén actualizados: hasta entonces, convierte el archivo cuando termine de subirse',
  'is 0: the file is empty': 'es 0: el archivo está vacío',
  'must have a hexadecimal SHA-256 in seen': 'debe tener un SHA-256 hexadecimal en seen',
  'must have a time such as 2026-05-06T07:08:09Z in written': 'debe tener en written una fecha como 2026-05-06T07:08:09Z',
  'must include filename, in base64': 'debe incluir filename, en base64',
  'must include relativePath, in base64, for a non-media file': 'debe incluir relativePath, en base64, si el archivo no es audio ni vídeo',
  'this upload cannot continue while this node is offline: send the file again, and it will wait here':
    'esta subida no puede continuar mientras el nodo esté sin conexión: vuelve a enviar el archivo y esperará aquí',
  'the Tus-Resumable header must be 1.0.0': 'la cabecera Tus-Resumable debe ser 1.0.0',
  'the request broke off: get the offset with HEAD, and send the rest': 'la petición se interrumpió: consulta la posición con HEAD y envía el resto',
  'the upload exceeds its declared length or the size limit': 'la subida supera su tamaño declarado o el tamaño máximo',
  'the upload is at a different offset: get it with HEAD': 'la subida va por otra posición: consúltala con HEAD',
  'this is not a valid tus 1.0.0 request: a header is missing or wrong': 'no es una petición válida de tus 1.0.0: falta una cabecera o es incorrecta',
  'too few nodes can be reached: try again in a moment': 'responden muy pocos nodos: inténtalo en un momento',
  'the file was removed or has changed': 'el archivo se eliminó o ha cambiado',
  'this file has just been read from its folder: try again': 'este archivo se acaba de leer de su carpeta: reinténtalo',
  'no such waiting upload: it was discarded, or synced more than an hour ago':
    'esa subida en espera no existe: se descartó, o se sincronizó hace más de una hora',
  'only its owner may download an upload that was not refused': 'solo su propietario puede descargar una subida que no se ha rechazado',
  'this upload is in the library now: download it from there': 'esta subida ya está en la biblioteca: descárgala desde allí',
  'this upload may wait on a node that cannot be reached: %s': 'puede que esta subida espere en un nodo que no responde: {1}',
  '%q: must be one of %s': '{1}: debe ser uno de estos: {2}',
  'there is no such pin': 'esa copia fijada no existe',
  'The system has this card, but /dev/dri/%s is missing.': 'El sistema tiene esta tarjeta, pero falta /dev/dri/{1}.',
  'This FFmpeg has no encoder for it.\n%s': 'Este FFmpeg no tiene un codificador para ella.\n{1}',
  'malla may not open /dev/dri/%s, which belongs to %s.': 'malla no puede abrir /dev/dri/{1}, cuyo propietario es {+2}.',
  'Its pictures have an SSIM of %.2f, and need %.2f.': 'Sus imágenes tienen un SSIM de {1} y necesitan {2}.',
  'This FFmpeg has no encoder for it.': 'Este FFmpeg no tiene un codificador para ella.',
  'the group %s (%s)': 'el grupo {1} ({2})',
  'the group %s': 'el grupo {1}',
  'Its clips have more rows than they should.': 'Sus clips tienen más filas de las debidas.',
  'Its clips have no codec header.': 'Sus clips no tienen cabecera de códec.',
  'Its pictures differ from those of software by %.1f levels, and %g are allowed.':
    'Sus imágenes difieren en {1} niveles de las generadas por software, y se admiten {2}.',
  '%s does not answer: the other nodes already rebuild its copies automatically': '{1} no responde: los demás nodos ya están reconstruyendo sus copias',
  'only %d of the other nodes can store files, too few for %d copies of each: add a node first, or keep fewer copies (malla settings copies=N)':
    'solo {1} de los demás nodos pueden guardar archivos, muy pocos para {2} copias de cada uno: añade antes un nodo, o guarda menos copias (malla settings copies=N)',
  'only %d of the other nodes can store files, too few for %d copies of each: add a node first, or, to continue with one node, stop %s and run malla nodes shrink':
    'solo {1} de los demás nodos pueden guardar archivos, muy pocos para {2} copias de cada uno: añade antes un nodo o, para seguir con uno solo, detén {3} y ejecuta malla nodes shrink',
  'the disk of %s is failing or read-only, so nothing can be moved off it: repair it first, or stop the node once the other nodes have rebuilt its copies, which they do automatically':
    'el disco de {1} está fallando o es de solo lectura, así que no se puede vaciar: repáralo antes, o detén el nodo cuando los demás hayan reconstruido sus copias, lo que hacen automáticamente',
  'the other nodes have %s of free space, but %s stores %s: add a node or free up space first':
    'los demás nodos tienen {1} libres, pero {2} guarda {3}: añade un nodo o libera espacio antes',
  'files of systems and other programs': 'archivos del sistema y de otros programas',
  'left out by an .ignore file': 'excluidos por un archivo .ignore',
  'links to folders that are already included': 'enlaces a carpetas ya incluidas',
  'not finished yet': 'aún sin terminar',
  'videos, songs and discs in an unsupported format': 'vídeos, canciones y discos en un formato no compatible',
  'cannot be turned on for %s, because %s': 'no se puede activar para {1}, porque {+2}',
  'the node of this folder does not answer, or is not upgraded yet: start or upgrade it':
    'el nodo de esta carpeta no responde o aún no está actualizado: inícialo o actualízalo',
  '%s does not answer': '{1} no responde',
  'its disk has been disconnected since %s': 'su disco está desconectado desde {1}',
  'its node is no longer in the mesh': 'su nodo ya no está en la malla',
  'they must be compared with files on a node that does not answer': 'hay que compararlos con archivos de un nodo que no responde',
  'the account of %s is locked': 'la cuenta de {1} está bloqueada',
  'this node has no FFmpeg and cannot extract a song from its album file: use another node, or install FFmpeg here':
    'este nodo no tiene FFmpeg y no puede extraer una canción del archivo de su álbum: usa otro nodo o instala FFmpeg aquí',
  'non-media files can only be added once all nodes are upgraded':
    'los archivos que no son audio ni vídeo se podrán añadir cuando todos los nodos estén actualizados',
  'the item was added, but has since been deleted': 'el archivo se añadió, pero después se eliminó',
  'is the whole library, which cannot be moved: choose a folder in it': 'es toda la biblioteca, que no se puede mover: elige una de sus carpetas',
  'is the whole library: choose a folder in it': 'es toda la biblioteca: elige una de sus carpetas',
  'or album or series is needed: send exactly one of them': 'indica solo una cosa: carpeta, álbum o serie',
  'there is no such %s': 'no existe: {+1}',
  'this change is too large to make offline: split it, or try again when the other nodes are back':
    'este cambio es demasiado grande para hacerlo sin conexión: divídelo, o reinténtalo cuando vuelvan los demás nodos',
  'too many changes are waiting to sync: try again when the other nodes are back':
    'hay demasiados cambios pendientes de sincronizar: reinténtalo cuando vuelvan los demás nodos',
  'this is still waiting to sync with the other nodes: try again afterwards': 'esto aún está pendiente de sincronizar con los demás nodos: reinténtalo después',
  '%s has the only copy of waiting uploads (%d): let them sync, or download and discard them (malla waiting --all)':
    '{1} tiene la única copia de subidas en espera ({2}): deja que se sincronicen, o descárgalas y descártalas (malla waiting --all)',
  'the other nodes have all files of the library, but %s may have the only copy of uploads that it accepted offline: reconnect it, or force the removal if it is gone for good':
    'los demás nodos tienen todos los archivos de la biblioteca, pero {1} puede tener la única copia de subidas que aceptó sin conexión: vuelve a conectarlo, o quítalo a la fuerza si no va a volver',
  'the start of the file has not arrived: continue its upload, and try again': 'el principio del archivo no ha llegado: continúa la subida y reinténtalo',
  'this file has no index at its start or end: convert it when its upload is complete':
    'este archivo no tiene un índice al principio ni al final: conviértelo cuando termine de subirse',
  '%s is offline and may lack data of %s: start it, wait until the other nodes have rebuilt its copies too (this starts after a minute offline), or force the removal and lose the data that only %s has':
    '{1} está desconectado y pueden faltarle datos de {2}: inícialo, espera a que los demás nodos reconstruyan también sus copias (empiezan tras un minuto sin conexión), o quítalo a la fuerza y pierde los datos que solo tiene {3}',
  '%s is running and stores files: empty it first (malla nodes leave %s empties and removes it)':
    '{1} está en marcha y guarda archivos: vacíalo antes (malla nodes leave {2} lo vacía y lo quita)',
  'force the removal and lose the data that only %s has': 'quítalo a la fuerza y pierde los datos que solo tiene {1}',
  'no other node stores files, so there is no copy of the data of %s: add a node, stop emptying one, or force the removal and lose the data that only %s has':
    'ningún otro nodo guarda archivos, así que no hay copia de los datos de {1}: añade un nodo, deja de vaciar uno, o quítalo a la fuerza y pierde los datos que solo tiene {2}',
  'the data of %s is not yet copied to %s, or cannot be copied while %s is offline, which may have it: start that node and wait until nothing is left to copy, or force the removal and lose the data that only %s has':
    'los datos de {1} aún no se han copiado a {2}, o no se pueden copiar mientras {3}, que puede tenerlos, esté desconectado: inicia ese nodo y espera a que no quede nada por copiar, o quítalo a la fuerza y pierde los datos que solo tiene {4}',
  'the data of %s is not yet copied to %s, or cannot be copied: wait until nothing is left to copy, or force the removal and lose the data that only %s has':
    'los datos de {1} aún no se han copiado a {2}, o no se pueden copiar: espera a que no quede nada por copiar, o quítalo a la fuerza y pierde los datos que solo tiene {3}',
  'the nodes that could have copies of the data of %s are offline: start %s, or force the removal and lose the data that only %s has':
    'los nodos que podrían tener copias de los datos de {1} están desconectados: inicia {2}, o quítalo a la fuerza y pierde los datos que solo tiene {3}',
  'this node runs for one command': 'este nodo solo se ejecuta para un comando',
  '%s may have taken this node\'s vote and made newer changes': '{1} puede haber tomado el voto de este nodo y haber hecho cambios más recientes',
  '%s may have uploads that it accepted offline': '{1} puede tener subidas que aceptó sin conexión',
  '%s serves the folder %s': '{1} sirve la carpeta {2}',
  '%s, and %s': '{+1}, y {+2}',
  'nothing was changed, because %s. Start %s again, or accept that with --force':
    'no se cambió nada, porque {+1}. Vuelve a iniciar {2}, o acéptalo con --force',
  'only %s has some files or previews (%d)': 'solo {1} tiene algunos archivos o vistas previas ({2})',
  'this would finish the upgrade, so that you cannot downgrade': 'esto completaría la actualización, y no podrías volver a la versión anterior',
  'only this node has the file until it reaches the others again: keep the original':
    'solo este nodo tiene el archivo hasta que vuelva a conectar con los demás: conserva el original',
  'this upload no longer waits: it is in the library, or was discarded': 'esta subida ya no está en espera: está en la biblioteca o se descartó',
  'parts of the file are corrupt or missing: upload it again, and discard this one':
    'faltan partes del archivo o están corruptas: vuelve a subirlo y descarta este',
  'the account is locked or deleted: the file syncs when the account is back':
    'la cuenta está bloqueada o eliminada: el archivo se sincronizará cuando se recupere',
  'the account may no longer upload: ask an administrator to change its role, and retry':
    'la cuenta ya no puede subir archivos: pide a un administrador que cambie su rol, y reinténtalo',
  'the account was erased: download the file or discard it': 'la cuenta se borró definitivamente: descarga el archivo o descártalo',
  'the other nodes have no space for the file: free some, or add a node': 'los demás nodos no tienen espacio para el archivo: libera algo o añade un nodo',
  'the session or token that sent the file has ended: retry if you want the file, or else discard it':
    'la sesión o el token que envió el archivo ha caducado: reinténtalo si quieres el archivo, o descártalo',
  'too few nodes can store the file at the moment': 'ahora mismo muy pocos nodos pueden guardar el archivo',
  'no free space left on the disk': 'no queda espacio en el disco',
  'too few nodes can be reached': 'responden muy pocos nodos',
  '%s runs %s': '{1} ejecuta {2}',
  'another group': 'otro grupo',
  'empty folders': 'carpetas vacías',
  'neither file nor folder': 'ni archivo ni carpeta',
  'internal error': 'error interno',
  '%s turns %d×%d pixels into %d×%d.': '{1} convierte {2}×{3} píxeles en {4}×{5}.',
};
